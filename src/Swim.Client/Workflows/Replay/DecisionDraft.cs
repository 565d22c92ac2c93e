using System.Text;
using Swim.V1;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Collects what a workflow method does in one decision, which is one resumption of the method until it waits again. For a new decision, it
/// builds the commands to send to the node. For a replay, it only records the steps, to compare them with the journal.
/// </summary>
internal sealed class DecisionDraft(bool isReplay)
{
    // An estimate of each command's overhead for numbers and framing, which also covers the node's encoding.
    private const int CommandBytes = 24;

    private readonly Dictionary<string, int> _documentIndexes = [];
    private readonly DecisionAnswer _answer = new();
    private readonly List<DecisionCommand> _replies = [];
    private long _bytes;

    public bool IsReplay => isReplay;

    /// <summary>Gets the time of the decision, which is the same in a replay.</summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>Gets the commands of the decision that is being replayed. A new decision has none.</summary>
    public IReadOnlyList<DecisionCommand> Stored { get; init; } = [];

    public List<Step> Opened { get; } = [];

    public List<Step> Cancelled { get; } = [];

    /// <summary>Gets or sets the number of steps that didn't start because the run is cancelled.</summary>
    public int RejectedSteps { get; set; }

    public string? StatusJson { get; set; }

    /// <summary>Gets a hash of the replies of a replayed decision.</summary>
    public int ReplyHash { get; private set; }

    /// <summary>Gets or sets whether the decision depends on the times of its inputs, so that the journal must keep them.</summary>
    public bool UsedInputTimes { get; set; }

    /// <summary>Gets or sets the last signal handler that threw in this decision. The exception is null for a cancellation.</summary>
    public (HandlerRun Run, Exception? Exception)? HandlerFailure { get; set; }

    /// <summary>Gets the signal that this decision must drop, or null.</summary>
    public RejectedSignal? Rejected { get; init; }

    /// <summary>Gets or sets the command that finishes the run, or null if the run continues.</summary>
    public DecisionCommand? End { get; set; }

    /// <summary>Gets or sets the run that the method continues as. It counts only if <see cref="End"/> is a return.</summary>
    public (DecisionCommand Command, string Document)? Successor { get; set; }

    public bool IsTooLarge => _bytes > RunLimits.DecisionBytesMax;

    public void Open(Step step, string? document)
    {
        Opened.Add(step);
        if (isReplay) return;
        Add(new DecisionCommand
        {
            Kind = step.Message is not null ? Kind.Send : step.IsCall ? Kind.Call : Kind.Wait,
            Step = step.Number,
            Name = step.Name,
            Document = document is null ? 0 : IndexOf(document),
            Json = step.InputJson,
            DeadlineUnixMs = step.DeadlineMs,
            Poll = step.IsPoll,
            BackgroundCleanup = step.Options?.BackgroundCleanup == true,
            RequestStep = step is { IsCall: true, StartedBy: { HasOwnScope: true } request } ? request.Wait.Number : 0,
            Send = step.Message,
            Source = step.Source.ToString(),
        });
        if (step.IsApproval is { } isApproval) _answer.Commands[^1].Approval = isApproval;
    }

    /// <summary>Adds the command that sets <c>WaitForStop</c> for the call that was just opened.</summary>
    public void WaitForStop(Step call)
    {
        if (!isReplay) Add(new DecisionCommand { Kind = Kind.WaitForStop, Step = call.Number, Source = call.Source.ToString() });
    }

    public void Cancel(Step step)
    {
        Cancelled.Add(step);
        if (!isReplay) Add(new DecisionCommand { Kind = Kind.Cancel, Step = step.Number });
    }

    /// <summary>Cancels a wait to discard the signal that it is given. A replay looks for this in the decision's first command.</summary>
    public void Discard(Step wait)
    {
        Cancel(wait);
        if (isReplay) return;
        _answer.Commands.Insert(0, _answer.Commands[^1]);
        _answer.Commands.RemoveAt(_answer.Commands.Count - 1);
    }

    /// <summary>Adds a reply to the request that a wait has received, with the JSON or the error of <paramref name="outcome"/>.</summary>
    public void Reply(Step wait, DecisionCommand outcome)
    {
        if (isReplay)
        {
            ReplyHash = HashCode.Combine(ReplyHash, outcome.Json, outcome.Code);
            return;
        }

        var reply = new DecisionCommand(outcome) { Kind = Kind.Reply, Step = wait.Number, Source = wait.Source.ToString() };

        // Nobody waits for the error of a signal, so the name asks the node for a dead letter.
        var isDiscarded = Rejected is { IsDiscarded: true } && Rejected.Step == wait.Number;
        if (reply.Code.Length > 0 && !wait.IsRequest && !isDiscarded) reply.Name = wait.Name;
        _replies.Add(reply);
    }

    public DecisionAnswer Finish()
    {
        _answer.UsedInputTimes = UsedInputTimes;

        // Replies come last, because a replay recognizes a discarded signal by the decision's first command.
        _replies.ForEach(Add);
        if (StatusJson is not null) Add(new DecisionCommand { Kind = Kind.Status, Json = StatusJson });
        if (End?.Kind == Kind.Return && Successor is var (next, document)) Add(new DecisionCommand(next) { Document = IndexOf(document) });
        if (End?.Kind == Kind.Fail && HandlerFailure is var (handler, _)) End.Name = handler.Wait.Name;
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
        if (_documentIndexes.TryGetValue(document, out var index)) return index;
        _answer.Documents.Add(document);
        _bytes += CommandBytes + Encoding.UTF8.GetByteCount(document);
        return _documentIndexes[document] = _answer.Documents.Count - 1;
    }
}
