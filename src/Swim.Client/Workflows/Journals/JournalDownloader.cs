using Swim.V1;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Client.Workflows.Journals;

/// <summary>
/// Downloads the whole journal of a workflow method's run, page by page, for the <c>swim journal</c> command and for replay tests.
/// </summary>
internal static class JournalDownloader
{
    /// <exception cref="SwimException">The node rejected <c>GetJournal</c> (see workers.proto), or no server responded.</exception>
    public static async Task<JournalFile> ReadAsync(SwimClient client, string @namespace, string workflowId, CancellationToken cancel)
    {
        var journal = new JournalFile { SwimJournal = JournalText.FirstFormat };
        var request = new GetJournalRequest { Namespace = @namespace, WorkflowId = workflowId };
        while (true)
        {
            var response = await client.Caller.CallAsync(
                (to, call) => new Workers.WorkersClient(to).GetJournalAsync(request, call), TimeSpan.Zero, cancel)
                .ConfigureAwait(false);
            journal.Run ??= response.Run;
            if (response.Page.FromStart) journal.Decisions.Clear();
            journal.Decisions.AddRange(response.Page.Decisions);

            // The file gets the oldest format that can hold it, so that older packages can read it if possible.
            journal.SwimJournal = response.Page.Decisions.Select(FormatOf).Append(journal.SwimJournal).Max();
            if (!response.Page.More) return journal;
            request.After = response.Page.Decisions[^1].Id;
        }
    }

    private static int FormatOf(Decision decision) =>
        decision.IsolatesSignals || decision.Commands.Any(static command => command.Kind == Kind.Unused) ? JournalText.NewestFormat
        : decision.Commands.Any(static command => command.Kind == Kind.Send) || decision.Inputs.Any(static input => input.AtUnixMs != 0)
            ? JournalText.FormatWithMessages
        : decision.Commands.Any(static command => command.Kind is Kind.Reply or Kind.Continue) ? JournalText.FormatWithChains
        : JournalText.FirstFormat;
}
