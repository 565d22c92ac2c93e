namespace Swim.Core.Workflows.Reading;

/// <summary>
/// What to say of fields that this version does not run. Never that they be left out and nothing else: what a document means without them is
/// for its author to judge.
/// </summary>
internal static class Unsupported
{
    /// <summary>The message for a field; <paramref name="only"/> is the value that may stand there, if there is one.</summary>
    public static string Message(string field, string? only) =>
        $"'{field}'{(only is null ? "" : $" other than '{only}'")} is not supported by this version{Without(field)}.";

    private static string Without(string field) => field switch
    {
        "compensate" => ", and without it nothing is undone: undo it with a task in 'on_failure'",
        "circuit_breaker" => ", and without it tasks are tried as often as 'max_retries' says",
        _ => "",
    };
}
