using System.Collections.Concurrent;
using Swim.V1;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Client.Workflows.Journals;

/// <summary>
/// Downloads the journals of open runs, so that <c>SwimReplay</c> can check them against new code. A run may continue as a new run after it
/// was listed, so its successor is downloaded too. Otherwise, a busy entity could escape the check. This class is thread-safe.
/// </summary>
internal sealed class ChainDownloader(SwimClient client, string @namespace, IEnumerable<string> listed)
{
    private readonly ConcurrentDictionary<string, bool> _seenIds =
        new(listed.Distinct().Select(static id => KeyValuePair.Create(id, true)));

    /// <summary>
    /// Gets the maximum number of successors to read for one run, because an entity may continue faster than they can be read.
    /// </summary>
    public int SuccessorsMax { get; init; } = 8;

    /// <summary>Returns the journal of a run, followed by those of its successors that are neither listed nor read already.</summary>
    /// <exception cref="SwimException">The node rejected <c>GetJournal</c> (see workers.proto), or no server responded.</exception>
    public async Task<List<JournalFile>> ReadAsync(string workflowId, CancellationToken cancel)
    {
        List<JournalFile> journals = [await JournalDownloader.ReadAsync(client, @namespace, workflowId, cancel).ConfigureAwait(false)];
        while (journals[^1] is { Decisions: [.., { Commands: [.., { Kind: Kind.Continue } command, _] }], Run: var run })
        {
            var chain = (await client.GetAsync(run.WorkflowId, @namespace, cancel: cancel).ConfigureAwait(false)).Chain;
            if (chain is not { NextId.Length: > 0 } || journals.Count > SuccessorsMax) return [.. journals, SuccessorOf(run, command)];
            if (!_seenIds.TryAdd(chain.NewestId, true)) break;
            journals.Add(await JournalDownloader.ReadAsync(client, @namespace, chain.NewestId, cancel).ConfigureAwait(false));
        }

        return journals;
    }

    // Describes a successor that can't be read, as a run that hasn't started. It keeps the ID of the run that holds its signals.
    private static JournalFile SuccessorOf(JournalRun run, DecisionCommand command) => new()
    {
        SwimJournal = JournalText.FormatWithPending,
        Run = new JournalRun(run) { Tool = command.Name },
        Pending = new PendingWork { ArgumentsJson = command.Json },
    };
}
