using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using Swim.Core.Workflows;
using Swim.Node.Drawing;

namespace Swim.Node.Web.Screens;

/// <summary>Formats numbers, lists and JSON for the dashboard. The results are plain text, which the views escape.</summary>
internal static partial class DisplayText
{
    /// <summary>The length at which a value is truncated. Indented JSON may be up to four times as long.</summary>
    private const int LengthMax = 64 * 1024;

    private const int DepthMax = 128;

    private static readonly JsonSerializerOptions Indented =
        new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = DepthMax };

    public static string Number(long number) => number.ToString("N0", CultureInfo.InvariantCulture);

    public static string Count(long count, string noun) => $"{Number(count)} {noun}{(count == 1 ? "" : "s")}";

    /// <summary>Returns the first few names, followed by the number of remaining names.</summary>
    public static string SummarizeNames(IEnumerable<string> names, int count, int maxCount) =>
        string.Join(", ", names.Take(maxCount)) + (count > maxCount ? $" and {Number(count - maxCount)} more" : "");

    /// <summary>Truncates text and adds an ellipsis, without splitting a surrogate pair.</summary>
    public static string Truncate(string text, int length) =>
        text.Length <= length ? text : $"{text.AsSpan(0, char.IsHighSurrogate(text[length - 2]) ? length - 2 : length - 1)}…";

    public static string FirstLine(string text, int length) => Truncate(text.Split('\n', 2)[0].Trim(), length);

    /// <summary>Returns how a sentence refers to a task. A job's only task has a generated ID, so it is called "The job".</summary>
    public static string TaskName(string path) => path == JobConventions.TaskId ? "The job" : path;

    /// <summary>Returns the prefix for a remark about a task. A job has only one task, so its prefix is empty.</summary>
    public static string TaskPrefix(string path) => path is JobConventions.TaskId or "" ? "" : $"{path}: ";

    /// <summary>
    /// Replaces the milliseconds that the C# client writes in a wait's arguments with a readable duration, such as "3 days".
    /// </summary>
    public static string WithWaitInWords(string json) => TimeOfWait().Replace(json, InWords);

    /// <summary>Replaces the milliseconds in the input of a delayed job with a readable duration.</summary>
    public static string WithDueInWords(string json) => DelayOfJob().Replace(json, InWords);

    public static string Json(string json)
    {
        if (json.Length > LengthMax) return $"{Truncate(json, LengthMax)}\n\nTruncated from {Count(json.Length, "character")}.";
        try
        {
            // Indenting deeply nested JSON can multiply its size.
            var indented = JsonSerializer.Serialize(JsonElement.Parse(json, new() { MaxDepth = DepthMax }), Indented);
            return indented.Length > 4 * LengthMax ? json : indented;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return json;
        }
    }

    private static string InWords(Match time) => DurationWords.Exact(long.Parse(time.Groups["ms"].ValueSpan, CultureInfo.InvariantCulture));

    [GeneratedRegex("""(?<="(?:delay|timeout)":")(?<ms>[0-9]{1,15})ms(?=")""", RegexOptions.CultureInvariant)]
    private static partial Regex TimeOfWait();

    [GeneratedRegex($$"""(?<="{{JobConventions.DueMember}}":")(?<ms>[0-9]{1,15})ms(?=")""", RegexOptions.CultureInvariant)]
    private static partial Regex DelayOfJob();
}
