using System.Globalization;
using System.Text.Json.Nodes;
using Swim.Cli.Output;
using Swim.Core.State;

namespace Swim.Cli.Logs;

/// <summary>Formats the results of <c>swim log inspect</c> and <c>swim log verify</c> as text or JSON.</summary>
internal static class LogText
{
    /// <summary>Writes the full report as text. <paramref name="buckets"/> is null unless the user passed <c>--buckets</c>.</summary>
    public static void Write(TextWriter writer, LogInspection inspection, IReadOnlyList<StoredBucket>? buckets)
    {
        writer.WriteLine($"node: {inspection.Owner?.ToString() ?? "unknown"}");
        writer.WriteLine(inspection.Checkpoint is { } checkpoint
            ? $"checkpoint: record {FormatNumber(checkpoint.Position)}, durable through {FormatNumber(checkpoint.Through)}"
            : "checkpoint: none");
        var table = new TextTable("FILE", "FIRST", "RECORDS", "BUCKETS", "USED", "BYTES", "TORN", "DAMAGED");
        foreach (var part in inspection.Checkpoint?.Parts ?? [])
            table.Add(part.File, "", "", FormatNumber(part.Buckets), FormatNumber(part.Bytes), FormatNumber(part.Bytes), "",
                part.Damaged.Count == 0 ? "" : FormatNumber(part.Damaged.Count));
        foreach (var file in inspection.Segments)
            table.Add(file.File, FormatNumber(file.First), FormatNumber(file.Records), "", FormatNumber(file.Used),
                FormatNumber(file.Bytes), file.TornBytes == 0 ? "" : FormatNumber(file.TornBytes), "");
        table.WriteTo(writer);
        if (buckets is not null) WriteBuckets(writer, buckets);
        WriteErrors(writer, inspection);
    }

    /// <summary>Writes the errors that were found, or a summary if there are none.</summary>
    public static void WriteVerification(TextWriter writer, LogInspection inspection)
    {
        WriteErrors(writer, inspection);
        var torn = inspection.Segments.Sum(static file => file.TornBytes);
        if (torn > 0)
            writer.WriteLine($"the next startup removes {FormatNumber(torn)} bytes of a write that a crash interrupted");
        if (inspection.Faults.Count == 0)
            writer.WriteLine($"ok: records {FormatNumber(inspection.Segments.Sum(static file => file.Records))}, buckets of the checkpoint {FormatNumber(inspection.Checkpoint?.Parts.Sum(static part => part.Buckets) ?? 0)}");
    }

    /// <summary>
    /// Returns the full report as one line of JSON. <paramref name="buckets"/> is null unless the user passed <c>--buckets</c>.
    /// </summary>
    public static string Json(LogInspection inspection, IReadOnlyList<StoredBucket>? buckets = null)
    {
        var json = ToJson(inspection);
        if (buckets is not null) json["buckets"] = new JsonArray([.. buckets.Select(ToJson)]);
        return json.ToJsonString();
    }

    private static JsonObject ToJson(StoredBucket bucket) => new()
    {
        ["bucket"] = bucket.Number,
        ["cells"] = bucket.Cells,
        ["tombstones"] = bucket.Tombstones,
        ["cells_sha256"] = bucket.CellsSha256,
        ["context_sha256"] = bucket.ContextSha256,
    };

    private static JsonObject ToJson(LogInspection inspection) => new()
    {
        ["ok"] = inspection.Faults.Count == 0,
        ["node"] = inspection.Owner?.ToString(),
        ["checkpoint"] = inspection.Checkpoint is not { } checkpoint ? null : new JsonObject
        {
            ["position"] = FormatNumber(checkpoint.Position),
            ["through"] = FormatNumber(checkpoint.Through),
            ["parts"] = new JsonArray([.. checkpoint.Parts.Select(static part => new JsonObject
            {
                ["file"] = part.File,
                ["shard"] = part.Shard,
                ["position"] = FormatNumber(part.Position),
                ["bytes"] = FormatNumber(part.Bytes),
                ["buckets"] = part.Buckets,
                ["damaged_buckets"] = new JsonArray([.. part.Damaged.Select(static bucket => JsonValue.Create(bucket))]),
            })]),
        },
        ["files"] = new JsonArray([.. inspection.Segments.Select(static file => new JsonObject
        {
            ["file"] = file.File,
            ["first"] = FormatNumber(file.First),
            ["records"] = FormatNumber(file.Records),
            ["used_bytes"] = FormatNumber(file.Used),
            ["bytes"] = FormatNumber(file.Bytes),
            ["torn_bytes"] = FormatNumber(file.TornBytes),
        })]),
        ["faults"] = new JsonArray([.. inspection.Faults.Select(static fault => new JsonObject
        {
            ["file"] = fault.File,
            ["message"] = fault.Message,
            ["refuses_start"] = fault.RefusesStart,
        })]),
    };

    private static void WriteBuckets(TextWriter writer, IReadOnlyList<StoredBucket> buckets)
    {
        var table = new TextTable("BUCKET", "CELLS", "TOMBSTONES", "SHA-256 OF THE CELLS", "SHA-256 OF THE CONTEXT");
        foreach (var bucket in buckets)
            table.Add(FormatNumber(bucket.Number), FormatNumber(bucket.Cells), FormatNumber(bucket.Tombstones), bucket.CellsSha256,
                bucket.ContextSha256);
        table.WriteTo(writer);
    }

    private static void WriteErrors(TextWriter writer, LogInspection inspection)
    {
        foreach (var fault in inspection.Faults)
            writer.WriteLine(Printable.Line(
                $"{fault.File}: {fault.Message}{(fault.RefusesStart ? " The node does not start with this file." : ". The node restores the data from other nodes at the next start; without other nodes, start it with --accept-log-damage.")}"));
    }

    private static string FormatNumber(long number) => number.ToString(CultureInfo.InvariantCulture);
}
