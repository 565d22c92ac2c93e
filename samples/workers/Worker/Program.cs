using Shop;
using Swim.Client;

var builder = Host.CreateApplicationBuilder();
builder.Services.AddScoped<Payments>();
builder.Services.AddSwimWorker(args).AddTasks<OrderTasks>();
builder.Build().Run();
