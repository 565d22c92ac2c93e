using System.Diagnostics;
using System.Text.Json.Nodes;
using Hangfire.Storage;
using Swim.Client;
using Swim.Client.Flows.Compiling;
using Swim.Hangfire.Jobs;
using Swim.V1;

namespace Swim.Hangfire.Recurring;

/// <summary>
/// A recurring job's lock across instances that share no Hangfire storage. The holder owns a job key with a workflow that only waits, so
/// the lock expires if its holder crashes.
/// </summary>
internal sealed class ClusterLock(SwimClient client, string workflowId) : IDisposable
{
    private const string Name = "hangfire:lock";

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(50);

    private static readonly string Document = DocumentSyntax.TextOf(new JsonObject
    {
        ["name"] = Name,
        ["tasks"] = new JsonArray(new JsonObject { ["id"] = "lease", ["wait_for"] = new JsonObject { ["delay"] = "1m" } }),
    });

    /// <exception cref="DistributedLockTimeoutException">Another process didn't release the lock in time.</exception>
    public static ClusterLock Take(SwimClient client, string recurringId, TimeSpan timeout)
    {
        var startedAt = Stopwatch.GetTimestamp();
        while (true)
        {
            var request = new SubmitWorkflowRequest
            {
                Document = Document,
                Format = "json",
                IdempotencyKey = $"hf-lock/{JobIds.HashOf(recurringId)}",
                IfKeyExists = IfKeyExists.SkipWhileOpen,
            };
            var run = new Submission(request) { Name = Name, OwnsRequest = true }.StartAsync(client, CancellationToken.None).Block();
            if (!run.IsExisting) return new ClusterLock(client, run.Id);
            if (Stopwatch.GetElapsedTime(startedAt) >= timeout)
                throw new DistributedLockTimeoutException($"lock:recurring-job:{recurringId}");
            Thread.Sleep(PollPeriod);
        }
    }

    public void Dispose()
    {
        try
        {
            client.CancelAsync(workflowId).BlockOrNull();
        }
        catch (SwimException)
        {
            // The holder's work is done, and the lease ends by itself.
        }
    }
}
