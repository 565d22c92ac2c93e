using Hangfire.Server;
using Npgsql;

namespace FromHangfire;

/// <summary>An ordinary Hangfire job. Instead of sending mail, it records which engine ran it.</summary>
internal sealed class Mailer(NpgsqlDataSource database, IConfiguration settings)
{
    public async Task CreateTableAsync()
    {
        await using var create = database.CreateCommand("CREATE TABLE IF NOT EXISTS sent (name text, job text, engine text, due bigint)");
        await create.ExecuteNonQueryAsync();
    }

    public async Task SendAsync(string name, PerformContext context)
    {
        // A mail server takes a moment to answer.
        await Task.Delay(TimeSpan.FromMilliseconds(20), context.CancellationToken.ShutdownToken);

        await using var insert = database.CreateCommand("INSERT INTO sent VALUES ($1, $2, $3, $4)");
        insert.Parameters.AddWithValue(name);
        insert.Parameters.AddWithValue(context.BackgroundJob.Id);
        insert.Parameters.AddWithValue(settings["Engine"]!);
        // For an occurrence of a recurring job, this is when it was due, in Unix seconds.
        insert.Parameters.AddWithValue(context.GetJobParameter<long>("Time"));
        await insert.ExecuteNonQueryAsync();
    }
}
