using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// Looks up a run's chain for a command's output. A chain is a series of runs of a workflow method, in which each run continued as the
/// next. The command has already done its work, so a failed lookup doesn't fail the command.
/// </summary>
internal static class ChainLookup
{
    /// <summary>Returns the run's chain, or null if it has none or can't be read.</summary>
    public static async Task<WorkflowChain?> FindAsync(CommandRun run, string id, string @namespace, CancellationToken cancel)
    {
        var chain = await ReadAsync(run, id, @namespace, cancel).ConfigureAwait(false);
        return await WithNewestAsync(run, chain, @namespace, cancel).ConfigureAwait(false);
    }

    /// <summary>Returns the run that a cancellation or a pause of <paramref name="id"/> applies to.</summary>
    public static async Task<string> NewestIdAsync(CommandRun run, string id, string @namespace, CancellationToken cancel) =>
        (await FindAsync(run, id, @namespace, cancel).ConfigureAwait(false))?.NewestId ?? id;

    /// <summary>
    /// Returns the chain with its newest run as recorded by the first run, because a run in the middle may not know the newest run.
    /// </summary>
    public static async Task<WorkflowChain?> WithNewestAsync(
        CommandRun run, WorkflowChain? chain, string @namespace, CancellationToken cancel)
    {
        if (chain is not { PreviousId.Length: > 0, NextId.Length: > 0 }) return chain;
        var firstRunChain = await ReadAsync(run, chain.FirstId, @namespace, cancel).ConfigureAwait(false);
        return firstRunChain is null ? chain : new WorkflowChain(chain) { NewestId = firstRunChain.NewestId };
    }

    private static async Task<WorkflowChain?> ReadAsync(CommandRun run, string id, string @namespace, CancellationToken cancel)
    {
        var request = new GetWorkflowRequest { Namespace = @namespace, WorkflowId = id, PageSize = 1 };
        try
        {
            var page = await run.Client.Caller.GetPageAsync(
                request, TimeSpan.Zero, run.Options.ServerTimeout, cancel).ConfigureAwait(false);
            return page.Chain;
        }
        catch (Exception failure) when (failure is SwimException or OperationCanceledException)
        {
            return null;
        }
    }
}
