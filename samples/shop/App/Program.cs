using Microsoft.EntityFrameworkCore;
using Shop;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.EntityFrameworkCore;
using Swim.Node;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddSingleton<Outside>();
var postgres = builder.Configuration.GetConnectionString("shop");
builder.Services.AddDbContext<ShopDb>((all, db) =>
{
    if (postgres is not null) db.UseNpgsql(postgres);
    else db.UseSqlite($"Data Source={all.GetRequiredService<Outside>().Folder}/shop.db");
});
// With the addresses of a separate cluster, the shop stores no jobs and needs no disk.
var swim = builder.Configuration.GetConnectionString("cluster") is { Length: > 0 } nodes
    ? builder.Services.AddSwimWorker(nodes)
    : builder.Services.AddSwimNode();
swim.AddWorkflows<Checkout>()
    .AddTasks<OrderTasks>()
    .AddTasks<Stock>()
    .AddTasks<Mailer>()
    .AddSchedule<Mailer>("digest", "0 2 * * *", m => m.SendDigest(SwimJob.Tick), new() { Zone = "Europe/Berlin" })
    .AddOutbox<ShopDb>();
if (postgres is not null) swim.DiscoverThrough<ShopDb>("shop");

var app = builder.Build();
// This sample has no migrations. Yours has one with the tables of the outbox and of the members.
using (var scope = app.Services.CreateScope()) scope.ServiceProvider.GetRequiredService<ShopDb>().Database.EnsureCreated();

app.MapPost("/orders", Orders.PlaceAsync);
app.MapGet("/orders/{id}", Orders.StateAsync);
app.MapPost("/orders/{id}/approval", Orders.DecideAsync);
app.MapHealthChecks("/health");
// This sample has no users. Yours says RequireAuthorization("Operators").
app.MapSwim("/swim").AllowAnonymous();
app.Run();
