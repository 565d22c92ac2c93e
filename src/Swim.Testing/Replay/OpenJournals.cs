using System.Runtime.CompilerServices;
using Grpc.Core;
using Swim.Client;
using Swim.Client.Workflows.Journals;
using Swim.V1;
using Kind = Swim.V1.DecisionCommand.Types.Kind;
using Task = System.Threading.Tasks.Task;

namespace Swim.Testing.Replay;

/// <summary>Reads the journals of all open runs of a namespace.</summary>
internal sealed class OpenJournals(SwimClient client, string @namespace)
{
    private const int PageSize = 500;
    private const int ReadsAtOnce = 8;

    /// <summary>True once a part of the cluster could not be asked for its runs.</summary>
    public bool IsIncomplete { get; private set; }

    public async IAsyncEnumerable<JournalFile> ReadAsync([EnumeratorCancellation] CancellationToken cancel)
    {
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
            foreach (var some in page.Workflows.Where(MayBeMethod).Chunk(ReadsAtOnce))
            {
                var journals = await Task.WhenAll(some.Select(one => FindAsync(one.WorkflowId, cancel))).ConfigureAwait(false);
                foreach (var journal in journals.OfType<JournalFile>().Where(NeedsCode)) yield return journal;
            }

            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);
    }

    // Any step may have an undo, so every top-level run counts as having some. That leaves out the jobs, which may be very many.
    private static bool MayBeMethod(WorkflowSummary listed) => listed.ParentId.Length > 0 || listed.Details?.HasUndos != false;

    // A run stays open after its method has ended, while its steps stop and its undos run.
    private static bool NeedsCode(JournalFile journal) =>
        journal.Decisions is not [.., { Commands: [.., { Kind: Kind.Return or Kind.Fail or Kind.Cancelled }] }];

    // Returns null for a workflow of another kind, and for one that was deleted since it was listed.
    private async Task<JournalFile?> FindAsync(string id, CancellationToken cancel)
    {
        try
        {
            return await JournalDownload.ReadAsync(client, @namespace, id, cancel).ConfigureAwait(false);
        }
        catch (SwimException refusal) when (refusal is { Code: "NOT_A_METHOD" } or { Status: StatusCode.NotFound })
        {
            return null;
        }
        catch (SwimException refusal) when (refusal.Status == StatusCode.Unavailable)
        {
            IsIncomplete = true;
            return null;
        }
    }
}
