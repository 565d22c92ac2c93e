using System.Runtime.CompilerServices;
using Grpc.Core;
using Swim.Client;
using Swim.Client.Workflows.Journals;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Testing.Replay;

/// <summary>Reads the journals of all open runs of a namespace.</summary>
internal sealed class OpenJournals(SwimClient client, string @namespace, Func<string, bool> isIgnored, bool journalsOnly)
{
    private const int PageSize = 500;
    private const int ReadsAtOnce = 8;

    /// <summary>True once a part of the cluster could not be asked for its runs.</summary>
    public bool IsIncomplete { get; private set; }

    public async IAsyncEnumerable<JournalFile> ReadAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        // All pages are listed first, because a run that continues between two pages may appear on neither.
        var listed = await ListAsync(cancel).ConfigureAwait(false);
        var chains = new ChainDownload(client, @namespace, listed);
        foreach (var some in listed.Chunk(ReadsAtOnce))
        {
            var found = await Task.WhenAll(some.Select(id => FindAsync(chains, id, cancel))).ConfigureAwait(false);
            foreach (var journal in found.SelectMany(static journals => journals)) yield return journal;
        }
    }

    // Any step may have an undo, so every top-level run counts as having some. That leaves out the jobs, which may be very many.
    private static bool MayBeMethod(WorkflowSummary listed) => listed.ParentId.Length > 0 || listed.Details?.HasUndos != false;

    private async Task<List<string>> ListAsync(CancellationToken cancel)
    {
        var listed = new List<string>();
        // The list also has the children that clean up after their step was cancelled. Names are no filter, since documents choose them.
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
            listed.AddRange(page.Workflows.Where(MayBeMethod).Select(static one => one.WorkflowId));
            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);
        return listed;
    }

    // Returns nothing for an ignored method, a workflow of another kind, and one that was deleted since it was listed.
    private async Task<List<JournalFile>> FindAsync(ChainDownload chains, string id, CancellationToken cancel)
    {
        try
        {
            var journals = await chains.ReadAsync(id, cancel).ConfigureAwait(false);
            journals.RemoveAll(journal => isIgnored(journal.Run.Tool));
            if (journalsOnly) return journals;
            foreach (var journal in journals) await new PendingDownload(client, journal, cancel).AddAsync().ConfigureAwait(false);
            return journals;
        }
        catch (SwimException refusal) when (refusal is { Code: "NOT_A_METHOD" } or { Status: StatusCode.NotFound })
        {
            return [];
        }
        catch (SwimException refusal) when (refusal.Status == StatusCode.Unavailable)
        {
            IsIncomplete = true;
            return [];
        }
    }
}
