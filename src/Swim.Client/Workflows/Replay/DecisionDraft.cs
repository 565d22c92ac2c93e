using System.Text;
using Swim.V1;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Client.Workflows.Replay;

/// <summary>Collects what the method does in one decision. A replay is compared with the journal, and anything else is answered.</summary>
internal sealed class DecisionDraft(bool isReplay)
{
    // This covers the numbers and the framing of a command, in the node's form too.
    private const int CommandBytes = 24;

    private readonly Dictionary<string, int> _documents = [];
    private readonly DecisionAnswer _answer = new();
    private readonly List<DecisionCommand> _replies = [];
    private long _bytes;

    public bool IsReplay => isReplay;

    public List<Step> Opened { get; } = [];

    public List<Step> Cancelled { get; } = [];

    /// <summary>How many steps did not begin because the run is cancelled.</summary>
    public int Refused { get; set; }

    public string? StatusJson { get; set; }

    public DecisionCommand? End { get; set; }

    /// <summary>The run that the method continues as. It counts only if <see cref="End"/> is a return.</summary>
    public (DecisionCommand Command, string Document)? Successor { get; set; }

    public bool IsTooLarge => _bytes > RunLimits.DecisionBytesMax;

    public void Open(Step step, string? document)
    {
        Opened.Add(step);
        if (isReplay) return;
        Add(new DecisionCommand
        {
            Kind = step.IsCall ? Kind.Call : Kind.Wait,
            Step = step.Number,
            Name = step.Name,
            Document = document is null ? 0 : IndexOf(document),
            Json = step.InputJson,
            DeadlineUnixMs = step.DeadlineMs,
            Poll = step.IsPoll,
            Source = step.Source.ToString(),
        });
        if (step.IsApproval is { } isApproval) _answer.Commands[^1].Approval = isApproval;
    }

    /// <summary>Marks the call that was just opened. An older node rejects an unknown command, but would ignore a field.</summary>
    public void WaitForStop(Step call)
    {
        if (!isReplay) Add(new DecisionCommand { Kind = Kind.WaitForStop, Step = call.Number, Source = call.Source.ToString() });
    }

    public void Cancel(Step step)
    {
        Cancelled.Add(step);
        if (!isReplay) Add(new DecisionCommand { Kind = Kind.Cancel, Step = step.Number });
    }

    /// <summary>Replies to the signal of a wait, with the JSON or the error of <paramref name="outcome"/>.</summary>
    public void Reply(Step wait, DecisionCommand outcome)
    {
        if (isReplay) return;
        _replies.Add(new DecisionCommand(outcome) { Kind = Kind.Reply, Step = wait.Number, Source = wait.Source.ToString() });
    }

    public DecisionAnswer Finish()
    {
        // Replies come last, because a replay recognizes a discarded signal by the decision's first command.
        _replies.ForEach(Add);
        if (StatusJson is not null) Add(new DecisionCommand { Kind = Kind.Status, Json = StatusJson });
        if (End?.Kind == Kind.Return && Successor is var (next, document)) Add(new DecisionCommand(next) { Document = IndexOf(document) });
        if (End is not null) Add(End);
        return _answer;
    }

    private void Add(DecisionCommand command)
    {
        _answer.Commands.Add(command);
        _bytes += CommandBytes + command.CalculateSize();
    }

    private int IndexOf(string document)
    {
        if (_documents.TryGetValue(document, out var index)) return index;
        _answer.Documents.Add(document);
        _bytes += CommandBytes + Encoding.UTF8.GetByteCount(document);
        return _documents[document] = _answer.Documents.Count - 1;
    }
}
