using FromHangfire;
using Hangfire;
using Hangfire.PostgreSql;
using Npgsql;
using Swim.Hangfire;
using Swim.Node;

var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration;
var database = settings.GetConnectionString("Database") ?? throw new InvalidOperationException("Set ConnectionStrings:Database.");
var storage = new PostgreSqlStorageOptions { DistributedLockTimeout = settings.GetValue<TimeSpan>("DistributedLockTimeout") };
var workers = settings.GetValue<int>("Workers");

builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(database)).AddTransient<Mailer>();
builder.Services.AddHangfire(hangfire => hangfire
    .SetDataCompatibilityLevel(CompatibilityLevel.Version_180)
    .UsePostgreSqlStorage(postgres => postgres.UseNpgsqlConnection(database), storage));

// This is the only difference between the two engines.
if (settings["Engine"] == "Swim")
{
    builder.Services.AddSwimNode()
        .AddHangfireJobs(options => options.Allow<Mailer>().Serve(workers))
        .ImportFromHangfire();
}
else
{
    builder.Services.AddHangfireServer(options => options.WorkerCount = workers);
}

var app = builder.Build();
await app.Services.GetRequiredService<Mailer>().CreateTableAsync();
app.Services.GetRequiredService<IRecurringJobManager>()
    .AddOrUpdate<Mailer>("digest", mailer => mailer.SendAsync("digest", null!), settings["DigestCron"]);

app.MapPost("/mail/{name}", (string name, int? delay, string? after, IBackgroundJobClient jobs) => (delay, after) switch
{
    (_, { } parent) => jobs.ContinueJobWith<Mailer>(parent, mailer => mailer.SendAsync(name, null!)),
    ({ } seconds, _) => jobs.Schedule<Mailer>(mailer => mailer.SendAsync(name, null!), TimeSpan.FromSeconds(seconds)),
    _ => jobs.Enqueue<Mailer>(mailer => mailer.SendAsync(name, null!)),
});
app.MapGet("/jobs/{id}", (string id, JobStorage jobs) =>
{
    using var connection = jobs.GetConnection();
    return connection.GetStateData(id) is { } state ? Results.Text(state.Name) : Results.NotFound();
});

app.Run();
