using System.Globalization;

namespace Swim.Chaos;

/// <summary>
/// Where tasks have their effects: a folder for each effect. A run adds its attempt to the file <c>runs</c> there, and makes the folder
/// <c>key-KEY</c> unless it exists. So two such folders are an effect that a service which checks keys would have taken twice.
/// </summary>
internal static class Sink
{
    // A run holds a lock while it lives, so that the sink sees it when two do.
    private const string Script = """mkdir -p "$0" && exec 9>>"$0/lock" && { flock -n 9 || mkdir -p "$0/overlap-$SWIM_ATTEMPT"; }"""
        + """ && echo "$SWIM_ATTEMPT" >> "$0/runs" """
        + """&& { mkdir "$0/key-$SWIM_IDEMPOTENCY_KEY" 2>/dev/null || test -d "$0/key-$SWIM_IDEMPOTENCY_KEY"; }""";

    /// <summary>The fields of a task that has this effect, in YAML of one line. <paramref name="then"/> is added to its script.</summary>
    public static string TaskFields(string effect, string then = "") =>
        $$"""tool: "shell:exec", retry: { max_attempts: 3, backoff_ms: 100 }, arguments: {{Arguments(effect, then)}}""";

    /// <summary>Only the arguments of such a task.</summary>
    public static string Arguments(string effect, string then) => $$"""{ argv: [sh, -c, '{{Script}}{{then}}', "{{effect}}"] }""";

    /// <summary>Takes an effect from a handler.</summary>
    public static void Take(string effect, int attempt, string key)
    {
        Directory.CreateDirectory(effect);
        File.AppendAllText(Path.Combine(effect, "runs"), string.Create(CultureInfo.InvariantCulture, $"{attempt}\n"));
        Directory.CreateDirectory(Path.Combine(effect, $"key-{key}"));
    }

    public static int Keys(string effect) => Folders(effect, "key-*").Length;

    public static int Overlaps(string effect) => Folders(effect, "overlap-*").Length;

    /// <summary>When it was taken first, in milliseconds since 1970; null if never.</summary>
    public static long? TakenAt(string effect) =>
        Folders(effect, "key-*").Min(static key => (long?)new DateTimeOffset(Directory.GetLastWriteTimeUtc(key)).ToUnixTimeMilliseconds());

    /// <summary>In the order in which they reached the sink. A process killed while it wrote its line leaves none.</summary>
    public static List<int> Attempts(string effect)
    {
        var runs = Path.Combine(effect, "runs");
        if (!File.Exists(runs)) return [];
        var lines = File.ReadLines(runs).Where(static line => line.Length > 0);
        return [.. lines.Select(static line => int.Parse(line, CultureInfo.InvariantCulture))];
    }

    private static string[] Folders(string effect, string pattern) => Directory.Exists(effect) ? Directory.GetDirectories(effect, pattern) : [];
}
