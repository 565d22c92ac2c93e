using System.Collections.Concurrent;
using Hangfire;
using Hangfire.PostgreSql;

namespace Swim.Load;

/// <summary>One job on Hangfire with PostgreSQL. In its favour, a job counts as done before its end is stored.</summary>
public static class HangfireLoad
{
    // Enqueue blocks a thread for each caller.
    private const int Threads = 80;

    private static readonly ConcurrentDictionary<int, TaskCompletionSource> Waiting = new();

    /// <summary>The job.</summary>
    public static void Run(int number)
    {
        if (Waiting.TryRemove(number, out var done)) done.SetResult();
    }

    internal static async Task ServeAsync(string port)
    {
        ThreadPool.SetMinThreads(Threads, Threads);
        UsePostgreSql(GlobalConfiguration.Configuration, port);
        using var server = new BackgroundJobServer(new BackgroundJobServerOptions { WorkerCount = 16 });
        await Rounds.ServeAsync(port, static (_, number) => EnqueueAsync(number));
    }

    internal static void UsePostgreSql(IGlobalConfiguration hangfire, string port)
    {
        var connection = $"Host=127.0.0.1;Port={port};Username=postgres;Maximum Pool Size=90";
        var storage = new PostgreSqlStorageOptions { EnableLongPolling = true, QueuePollInterval = TimeSpan.FromMilliseconds(50) };
        hangfire.UsePostgreSqlStorage(options => options.UseNpgsqlConnection(connection), storage);
    }

    private static Task EnqueueAsync(int number)
    {
        var done = Waiting[number] = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        BackgroundJob.Enqueue(() => Run(number));
        return done.Task;
    }
}
