namespace Swim.Core.Workflows;

/// <summary>Validates task IDs, the names that identify tasks within a workflow.</summary>
internal static class TaskId
{
    /// <summary>Describes a valid ID, for error messages.</summary>
    public const string Rule = "1 to 128 of the characters A-Z a-z 0-9 _ - .";

    /// <summary>Returns true if <paramref name="id"/> follows the <see cref="Rule"/>.</summary>
    public static bool IsValid(string id) =>
        id.Length is > 0 and <= WorkflowLimits.TaskIdLengthMax
            && id.All(character => char.IsAsciiLetterOrDigit(character) || character is '_' or '-' or '.');
}
