namespace Swim.Core.Workflows;

/// <summary>
/// Resolves the path in a <c>run</c> field, which refers to another document. The result is relative to the directory of the submitted
/// document, and is the name under which the client sends the referenced document.
/// </summary>
internal static class IncludedPath
{
    /// <summary>
    /// Resolves the path <paramref name="written"/>, which appears in the document <paramref name="from"/>. For the submitted document
    /// itself, <c>from</c> is empty.
    /// </summary>
    public static string Of(string from, string written)
    {
        var steps = written.StartsWith('/') ? [""] : from.Split('/').SkipLast(1).ToList();
        foreach (var step in written.Split('/', '\\').Where(static step => step is not ("" or ".")))
        {
            if (step == ".." && steps is [.., not (".." or "")]) steps.RemoveAt(steps.Count - 1);
            else steps.Add(step);
        }

        return string.Join('/', steps);
    }
}
