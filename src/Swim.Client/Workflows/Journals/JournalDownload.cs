using Swim.V1;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Client.Workflows.Journals;

/// <summary>Reads the whole journal of a run from a cluster.</summary>
internal static class JournalDownload
{
    /// <exception cref="SwimException">As <c>GetJournal</c> in workers.proto says, or no server answered.</exception>
    public static async Task<JournalFile> ReadAsync(SwimClient client, string @namespace, string workflowId, CancellationToken cancel)
    {
        var journal = new JournalFile { SwimJournal = JournalText.FirstFormat };
        var request = new GetJournalRequest { Namespace = @namespace, WorkflowId = workflowId };
        while (true)
        {
            var asked = client.Caller.CallAsync(
                (to, call) => new Workers.WorkersClient(to).GetJournalAsync(request, call), TimeSpan.Zero, cancel);
            var answer = await OlderNodes.AwaitAsync(asked, "workflow methods").ConfigureAwait(false);
            journal.Run ??= answer.Run;
            if (answer.Page.FromStart) journal.Decisions.Clear();
            journal.Decisions.AddRange(answer.Page.Decisions);
            if (answer.Page.Decisions.SelectMany(static one => one.Commands).Any(static one => one.Kind is Kind.Reply or Kind.Continue))
                journal.SwimJournal = JournalText.Format;
            if (!answer.Page.More) return journal;
            request.After = answer.Page.Decisions[^1].Id;
        }
    }
}
