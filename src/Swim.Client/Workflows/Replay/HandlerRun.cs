namespace Swim.Client.Workflows.Replay;

/// <summary>Represents the handling of one signal or request, from the start of its handler until that has finished.</summary>
internal sealed class HandlerRun(SignalHandler handler, Step wait, bool isolatesSignals)
{
    private static readonly AsyncLocal<HandlerRun?> Ambient = new();

    /// <summary>Gets the unfinished run whose code is executing now, or null.</summary>
    public static HandlerRun? Current => Ambient.Value is { IsFinished: false } run ? run : null;

    /// <summary>Gets the wait that received the signal.</summary>
    public Step Wait => wait;

    /// <summary>Gets whether the handler's steps get the signal's headers, and are compensated if the handler fails.</summary>
    public bool HasOwnScope => handler.HasOwnScope || (handler.IsPlain && isolatesSignals);

    /// <summary>
    /// Gets whether an unexpected exception drops the signal. An ordinary signal blocks the run instead, because no sender could repeat it.
    /// </summary>
    public bool IsDroppedAfterBug => handler.HasOwnScope;

    /// <summary>Gets or sets whether the handler has made a call with a compensation.</summary>
    public bool HasCompensation { get; set; }

    /// <summary>
    /// Gets whether the journal must record the handler's success. An ordinary signal needs that only to keep its effects, and a reply
    /// would limit how far a manual retry can rewind.
    /// </summary>
    public bool NeedsReply => !handler.IsPlain || HasCompensation;

    /// <summary>Gets the handler's task. Until the handler awaits something, this is a completed task.</summary>
    public Task Task { get; private set; } = Task.CompletedTask;

    public bool IsFinished { get; private set; }

    /// <summary>Gets or sets whether the handler was abandoned. If it ever resumes, it starts no step, and has no reply.</summary>
    public bool IsAborted { get; set; }

    public void Start() => Task = RunAsync();

    private async Task RunAsync()
    {
        Ambient.Value = this;
        try
        {
            await handler.RunAsync(this).ConfigureAwait(true);
        }
        finally
        {
            IsFinished = true;
        }
    }
}
