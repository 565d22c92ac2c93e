using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Swim.Client.Values;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Describes the signal that a wait in a typed flow is for, and writes the wait's task. One signal completes every wait with its name, so
/// waits that must not finish together need different names.
/// </summary>
/// <param name="Name">The signal's name, without the subject.</param>
/// <param name="Subject">The value that is appended to the name, as in <c>approval/7</c>, or null if there is none.</param>
/// <param name="Timeout">The time limit of the wait, or null for no limit.</param>
/// <param name="IsApproval">Whether the wait is an approval, or null to decide by the name.</param>
/// <param name="Payload">The type of the signal's payload.</param>
internal sealed record AwaitedEvent(string Name, FlowValue? Subject, TimeSpan? Timeout, bool? IsApproval, Type Payload)
{
    /// <summary>Gets whether the signal has the same full name every time that the flow runs.</summary>
    public bool IsConstant => Subject is not FlowValue.Computed;

    /// <summary>Gets whether the wait is an approval. A node applies the same rule to the name.</summary>
    public bool NeedsApproval => IsApproval ?? FullName.Contains("approv", StringComparison.OrdinalIgnoreCase);

    public string FullName => SubjectNames.Join(Name, Subject);

    public JsonObject Write(FlowOptions options)
    {
        options.OnSensitive?.Invoke(SensitiveMembers.In(Payload, options.Json));
        var wait = new JsonObject { ["event"] = FullName }.With("timeout", Timeout is { } time ? DocumentSyntax.Duration(time) : null);
        return new() { ["wait_for"] = wait.With("approval", IsApproval) };
    }

    /// <exception cref="InvalidOperationException">The same signal would complete both this wait and another wait.</exception>
    public ImmutableHashSet<string> AddTo(ImmutableHashSet<string> earlierEvents, bool isInLoop)
    {
        if (isInLoop && IsConstant)
        {
            throw new InvalidOperationException(
                $"In a loop, one '{Name}' would end the waits of all elements. "
                + "Add 'by: x => x.Id' to the wait, and send the event with For(id).");
        }

        return !earlierEvents.Contains(FullName) ? earlierEvents.Add(FullName) : throw new InvalidOperationException(
            $"One '{Name}' would end two waits in a row, since events are kept. Give the second wait an event of another name.");
    }
}
