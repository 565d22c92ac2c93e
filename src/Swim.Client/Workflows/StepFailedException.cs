namespace Swim.Client.Workflows;

/// <summary>A call has failed for good, or a wait has expired. Unless the workflow method catches it, the run fails.</summary>
public sealed class StepFailedException : Exception
{
    internal StepFailedException(int step, string name, string code, string message)
        : base(message)
    {
        Step = step;
        Name = name;
        Code = code;
    }

    /// <summary>Gets the name of the tool that was called, or of the event that was awaited.</summary>
    public string Name { get; }

    /// <summary>Gets the error code of the last attempt, or <see cref="SwimErrorCodes.Timeout"/> for a wait.</summary>
    public string Code { get; }

    internal int Step { get; }
}
