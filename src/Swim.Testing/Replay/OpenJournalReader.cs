using System.Runtime.CompilerServices;
using Grpc.Core;
using Swim.Client;
using Swim.Client.Workflows.Journals;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Testing.Replay;

/// <summary>
/// Downloads the journals of all unfinished runs of workflow methods in a namespace, so that <c>SwimReplay</c> can replay them.
/// </summary>
internal sealed class OpenJournalReader(SwimClient client, string @namespace, Func<string, bool> isIgnored, bool journalsOnly)
{
    private const int PageSize = 500;
    private const int ConcurrentReads = 8;

    /// <summary>True if part of the cluster couldn't be reached, so that some runs may be missing.</summary>
    public bool IsIncomplete { get; private set; }

    public async IAsyncEnumerable<JournalFile> ReadAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        // All pages are listed before any journal is read, because a run that continues as a new run between two pages may appear on
        // neither.
        var listed = await ListAsync(cancel).ConfigureAwait(false);
        var chains = new ChainDownloader(client, @namespace, listed);
        foreach (var batch in listed.Chunk(ConcurrentReads))
        {
            var found = await Task.WhenAll(batch.Select(id => FindAsync(chains, id, cancel))).ConfigureAwait(false);
            foreach (var journal in found.SelectMany(static journals => journals)) yield return journal;
        }
    }

    // Any step may have a compensation, so every top-level workflow method reports HasUndos. Filtering by it excludes jobs, which can be
    // very numerous.
    private static bool MayBeMethod(WorkflowSummary listed) => listed.ParentId.Length > 0 || listed.Details?.HasUndos != false;

    private async Task<List<string>> ListAsync(CancellationToken cancel)
    {
        var listed = new List<string>();
        // The list includes children that are cleaning up after their step was cancelled. It can't be filtered by name, because a document
        // can have any name.
        var request = new ListWorkflowsRequest
        {
            Namespace = @namespace,
            States = { WorkflowState.Running, WorkflowState.Cancelling, WorkflowState.RollingBack },
            Children = true,
            Details = true,
            PageSize = PageSize,
        };
        do
        {
            var page = await client.ListAsync(request, cancel).ConfigureAwait(false);
            IsIncomplete |= page.Incomplete;
            listed.AddRange(page.Workflows.Where(MayBeMethod).Select(static workflow => workflow.WorkflowId));
            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);
        return listed;
    }

    // Returns nothing for an ignored method, a workflow that isn't a method, or one that was deleted after it was listed.
    private async Task<List<JournalFile>> FindAsync(ChainDownloader chains, string id, CancellationToken cancel)
    {
        try
        {
            var journals = await chains.ReadAsync(id, cancel).ConfigureAwait(false);
            journals.RemoveAll(journal => isIgnored(journal.Run.Tool));
            if (journalsOnly) return journals;
            foreach (var journal in journals) await new PendingWorkDownloader(client, journal, cancel).AddAsync().ConfigureAwait(false);
            return journals;
        }
        catch (SwimException exception) when (exception is { Code: "NOT_A_METHOD" } or { Status: StatusCode.NotFound })
        {
            return [];
        }
        catch (SwimException exception) when (exception.Status == StatusCode.Unavailable)
        {
            IsIncomplete = true;
            return [];
        }
    }
}
