using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Swim.V1;

namespace Swim.Hangfire.Jobs;

/// <summary>
/// Provides the Swim client, after verifying that its cluster requires TLS. A Hangfire job can call any allowed method, so only
/// authenticated callers may submit jobs.
/// </summary>
internal sealed class SecureClient(IServiceProvider services)
{
    private const long CheckPeriodMs = 60_000;

    private long _checkedUntilMs;

    /// <summary>Gets the client. It is created on first use, because that can start the application's node.</summary>
    /// <exception cref="SwimException">The node that this worker or client calls doesn't require TLS, or is unavailable.</exception>
    public SwimClient Client
    {
        get
        {
            var client = field ??= services.GetRequiredService<SwimClient>().IgnoringTransactions;
            // The application's own node doesn't start without TLS.
            if (client.Environment.Nodes is not null || Environment.TickCount64 < Volatile.Read(ref _checkedUntilMs)) return client;
            if (client.StatusAsync().Block().Tls != "on")
            {
                // Error: TLS_REQUIRED (client). A worker or client with the Hangfire adapter called a node that doesn't require TLS.
                // Remedy: [Enable TLS](docs/operations/tls-and-tokens.md#enable-tls) on the nodes, and give the process a token.
                throw new SwimException(
                    StatusCode.FailedPrecondition, "TLS_REQUIRED",
                    "AddHangfireJobs requires TLS, because anyone who can submit a job could otherwise call any method of your "
                    + "application. Start the nodes with TLS on, and give this process a token.", retryable: false);
            }

            Volatile.Write(ref _checkedUntilMs, Environment.TickCount64 + CheckPeriodMs);
            return client;
        }
    }

    /// <summary>Returns the workflow of an attempt, after checking that it can be trusted.</summary>
    /// <param name="task">The attempt.</param>
    /// <param name="mayUseAssignment">
    /// True if the caller needs neither the latest state, nor earlier attempts and tasks. The workflow is then read only if the assignment
    /// doesn't describe it.
    /// </param>
    /// <exception cref="TaskFailedException">The workflow may not be the application's own.</exception>
    public Workflow Verify(TaskContext task, bool mayUseAssignment = false)
    {
        // Getting the client checks that the cluster requires TLS, even if no call follows.
        var client = Client;
        var run = mayUseAssignment && task.AssignedJob is { } job
            ? WorkflowOf(task, job)
            : client.GetAsync(task.WorkflowId, task.Namespace).Block();
        return IsTrusted(run) && task.TaskId == Swim.Client.Jobs.JobDocument.TaskId ? run : throw UntrustedJobError();
    }

    /// <summary>Returns whether an authenticated caller has submitted a workflow directly.</summary>
    /// <remarks>
    /// Child workflows and steps are written by handlers and workflow methods, which may pass on what their own callers sent.
    /// </remarks>
    public bool IsTrusted(Workflow run) => run.ParentId.Length == 0 && IsAuthenticated(run.SubmittedBy);

    /// <summary>Returns false for the empty name of a caller from before the cluster had TLS. A test cluster never has TLS.</summary>
    public bool IsAuthenticated(string caller) => caller.Length > 0 || Client.Environment.Nodes is ISimulatedNodes;

    // Error: NOT_A_HANGFIRE_JOB (Hangfire). A task called one of the adapter's handlers, but
    // [wasn't created through Hangfire's API](SECURITY.md#hangfire-jobs) on a cluster with TLS.
    // Remedy: Create the job through Hangfire's API.
    public static TaskFailedException UntrustedJobError() => new(
        "NOT_A_HANGFIRE_JOB", "This handler runs only jobs that were created through Hangfire's API, on a cluster with TLS.")
    {
        Retryable = false,
    };

    // An assignment describes only a top-level workflow, so this one has no parent.
    private static Workflow WorkflowOf(TaskContext task, AssignedJob job) => new()
    {
        WorkflowId = task.WorkflowId,
        State = WorkflowState.Running,
        Activity = WorkflowActivity.Running,
        SubmittedBy = job.SubmittedBy,
        Key = job.Key,
        CreatedUnixMs = job.CreatedUnixMs,
        Labels = { job.Labels },
        Tasks = { new V1.Task { Id = task.TaskId, Tool = task.HandlerName, Generation = job.Generation, Executor = job.Executor } },
    };
}
