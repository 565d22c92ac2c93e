using System.Collections.Immutable;
using System.Text.Json.Nodes;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// The event of a wait. One event meets every wait of its name, so waits that must not end together need different names.
/// </summary>
/// <param name="Name">Without the subject.</param>
/// <param name="Subject">What tells it from others of that name; null for nothing.</param>
/// <param name="Timeout">How long the wait may take.</param>
/// <param name="IsApproval">Whether a person is to send it; null where its name tells.</param>
internal sealed record AwaitedEvent(string Name, Wire? Subject, TimeSpan? Timeout, bool? IsApproval)
{
    /// <summary>True where it has the same name each time that its flow runs.</summary>
    public bool IsConstant => Subject is not Wire.Computed;

    private string Text => Subjects.Join(Name, Subject);

    public JsonObject Write() => new()
    {
        ["wait_for"] = new JsonObject { ["event"] = Text }.With("timeout", Timeout is { } time ? Spelling.Duration(time) : null)
            .With("approval", IsApproval),
    };

    /// <summary>The warning for a step behind this wait that may return the same flow again.</summary>
    public string WarningFor(string step) =>
        $"If '{step}' returns a flow that waits for '{Name}' again, one signal is handled in every round, since events are kept. "
        + "Give each round an event of its own: add 'by: x => x.Round' to the wait, and send the event with For(round). "
        + "Or write the loop as a document with 'until', which takes each signal once.";

    /// <exception cref="InvalidOperationException">One event would meet this wait and another.</exception>
    public ImmutableHashSet<string> AddTo(ImmutableHashSet<string> before, bool isInLoop)
    {
        if (isInLoop && IsConstant)
        {
            throw new InvalidOperationException(
                $"In a loop, one '{Name}' would end the waits of all elements. "
                + "Add 'by: x => x.Id' to the wait, and send the event with For(id).");
        }

        return !before.Contains(Text) ? before.Add(Text) : throw new InvalidOperationException(
            $"One '{Name}' would end two waits in a row, since events are kept. Give the second wait an event of another name.");
    }
}
