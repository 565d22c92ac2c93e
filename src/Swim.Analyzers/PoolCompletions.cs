using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Swim.Analyzers;

/// <summary>
/// Implements SWIM011, which finds combinators such as <c>Task.WhenAny</c> over tasks that run their continuations asynchronously. Awaiting
/// such a task directly returns to the workflow's scheduler, but a combinator captures no scheduler and completes on the thread pool, which
/// a workflow can't replay.
/// </summary>
internal static class PoolCompletions
{
    public const string WrapRemedy = "Await the semaphore or channel in your own async method, and use that method's task";

    private const string AsyncOption = "RunContinuationsAsynchronously";

    public static string? RemedyFor(IInvocationOperation call)
    {
        if (call.TargetMethod.ShortName() is not ("Task.WhenAny" or "Task.WhenAll" or "Task.WaitAsync")) return null;
        return call.ChildOperations.SelectMany(TaskOrigins.Of).Select(RemedyForSource).FirstOrDefault(static remedy => remedy is not null);
    }

    private static string? RemedyForSource(IOperation task) => task.Member()?.ShortName() switch
    {
        "SemaphoreSlim.WaitAsync" when BannedMembers.MayWait(task) => WrapRemedy,
        "ChannelReader.Completion" => WrapRemedy,
        "TaskCompletionSource.Task" when HasAsyncOption(task.Receiver()) => $"Create the TaskCompletionSource without {AsyncOption}",
        _ => null,
    };

    private static bool HasAsyncOption(IOperation? source) =>
        ((source as ILocalReferenceOperation)?.Local ?? source.Member()) is { Kind: not SymbolKind.Method } variable
        && variable.DeclaringSyntaxReferences
            .Any(static reference => reference.GetSyntax().DescendantTokens().Any(token => token.Text == AsyncOption));
}
