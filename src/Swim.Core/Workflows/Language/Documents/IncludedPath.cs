namespace Swim.Core.Workflows.Documents;

/// <summary>
/// The name under which a document that <c>run</c> names is sent: its path from the directory of the submitted document.
/// </summary>
public static class IncludedPath
{
    /// <summary>Of <paramref name="written"/> in the document <paramref name="from"/>, which is empty for the submitted one.</summary>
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
