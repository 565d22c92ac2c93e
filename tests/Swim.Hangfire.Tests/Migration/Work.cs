using System.Collections.Concurrent;
using Hangfire.Server;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Tests.Migration;

/// <summary>The jobs of these tests, which record where and how they ran.</summary>
public static class Work
{
    public const string Resource = "exclusive";

    public static ConcurrentQueue<Execution> Runs { get; } = new();

    /// <summary>Lets the exclusive jobs finish.</summary>
    public static ManualResetEventSlim Gate { get; } = new();

    public static List<Execution> RunsOf(string name) => [.. Runs.Where(run => run.Name == name)];

    public static void Run(string name, PerformContext? context) => Runs.Enqueue(new Execution(
        name, context!.BackgroundJob.Id, context.Storage is SwimStorage, DateTime.UtcNow, context.GetJobParameter<int>("RetryCount"),
        context.GetJobParameter<long>("Time")));

    [Queue("mail")]
    public static void Mail(string name, PerformContext? context) => Run(name, context);

    [AutomaticRetry(Attempts = 2, DelaysInSeconds = [3_600])]
    public static void Fail(string name, PerformContext? context)
    {
        Run(name, context);
        throw new InvalidOperationException("This job always fails.");
    }

    [DisableConcurrentExecution(Resource, timeoutSec: 90)]
    public static void Exclusive(string name, PerformContext? context)
    {
        Run(name, context);
        Gate.Wait(Wait.Timeout);
        Run($"{name} ends", context);
    }
}

/// <summary>One run of a job. <c>Occurrence</c> is when a recurring job was due, in Unix seconds.</summary>
public sealed record Execution(string Name, string Id, bool IsOnSwim, DateTime At, int RetryCount, long Occurrence);
