using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows;

/// <summary>
/// The one byte form of a definition: canonical JSON in the language itself, with aliases resolved, defaults and the dependencies
/// that arguments imply left out. Equal meaning gives equal bytes, whether it was written in YAML or JSON; tasks keep their order.
/// </summary>
public static class CanonicalWorkflow
{
    // Sorts before every field, so that it is found without reading the rest; no document that is submitted may have it.
    private const string LevelName = "$level";

    /// <summary>The bytes of <paramref name="definition"/>, which <see cref="WorkflowReader.FromCanonical"/> reads back.</summary>
    public static byte[] Write(WorkflowDefinition definition) => WriteChild(definition, null);

    /// <summary>With <paramref name="elements"/>, the bytes of a child that has this body.</summary>
    internal static byte[] WriteChild(WorkflowDefinition definition, int? elements)
    {
        var buffer = CanonicalBuffer.Rent();
        buffer.Open('{');
        if (definition.Level > 0) WriteField(buffer, LevelName, definition.Level);
        WriteField(buffer, "$of", elements);
        WriteFields(buffer, definition);
        buffer.Close('}');
        return buffer.Finish();
    }

    /// <summary>True when these canonical bytes are of a child; the first of them are enough.</summary>
    internal static bool IsChild(ReadOnlySpan<byte> canonical) => Split(canonical, out var rest) > 0 && rest.StartsWith("\"$of\":"u8);

    /// <summary>True when these canonical bytes are of a workflow of <see cref="WorkflowConsistency.Majority"/>: told without reading them all.</summary>
    public static bool IsMajority(ReadOnlySpan<byte> canonical)
    {
        Split(canonical, out var rest);
        return rest.StartsWith("\"consistency\":\"majority\""u8);
    }

    /// <summary>
    /// The <see cref="LanguageLevel"/> that a node must understand to run these canonical bytes; the first of them are enough.
    /// </summary>
    public static int LevelOf(ReadOnlySpan<byte> canonical) => Split(canonical, out _);

    /// <summary>The labels in these canonical bytes, as <see cref="RunLabels"/> has them. The tasks come later, and are not read.</summary>
    internal static IReadOnlyList<string> LabelsOf(ReadOnlySpan<byte> canonical)
    {
        try
        {
            var reader = new Utf8JsonReader(canonical, new JsonReaderOptions { MaxDepth = 2 * DocumentLimits.DepthMax });
            return reader.Read() && TrySkipTo(ref reader, "labels"u8) ? ReadLabels(ref reader) : [];
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            // Whoever runs the definition says what is wrong with it.
            return [];
        }
    }

    /// <summary>
    /// The refusal of a definition that is too large together with the run's input and, where one is stored beside it, its plan; null when
    /// it is not.
    /// </summary>
    public static DocumentError? CheckSize(ReadOnlySpan<byte> canonical, ReadOnlySpan<byte> input, ReadOnlySpan<byte> plan = default)
    {
        var definition = canonical.Length + plan.Length;
        return definition + input.Length <= WorkflowLimits.DefinitionBytesMax ? null : new DocumentError(
            DocumentErrorCode.ResourceExhausted,
            $"The definition has {definition} bytes in canonical form and its input {input.Length}; the limit for both together is "
            + $"{WorkflowLimits.DefinitionBytesMax}. Split the workflow, or pass large values by reference.",
            0, 0, "$");
    }

    // Names are sorted.
    private static bool TrySkipTo(ref Utf8JsonReader reader, ReadOnlySpan<byte> name)
    {
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName && reader.ValueSpan.SequenceCompareTo(name) < 0)
            reader.Skip();
        return reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals(name) && reader.Read();
    }

    private static List<string> ReadLabels(ref Utf8JsonReader reader)
    {
        var labels = new List<string>();
        while (labels.Count < RunLabels.CountMax && reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.GetString();
            if (reader.Read()) labels.Add($"{name}={reader.GetString()}");
        }

        return labels;
    }

    // The level, and what follows it. One that is no number is none that this program could understand.
    private static int Split(ReadOnlySpan<byte> canonical, out ReadOnlySpan<byte> rest)
    {
        var head = "{\"$level\":"u8;
        rest = canonical.Length > 0 ? canonical[1..] : canonical;
        if (!canonical.StartsWith(head)) return 0;
        var end = canonical.IndexOf((byte)',');
        if (end < 0 || !Utf8Parser.TryParse(canonical[head.Length..end], out int level, out var taken)) return int.MaxValue;
        if (taken != end - head.Length || level <= 0) return int.MaxValue;
        rest = canonical[(end + 1)..];
        return level;
    }

    private static void WriteFields(CanonicalBuffer buffer, WorkflowDefinition definition)
    {
        var group = definition.Group;
        if (group is not null) WriteField(buffer, "$type", EnumName.Lower(group.Kind));
        if (group?.Aggregate is { } aggregate) WriteValue(buffer, "aggregate", aggregate.Json);
        WriteField(buffer, "complete", CanonicalFlow.Of(group?.Completion ?? default));
        WriteField(buffer, "consistency", CanonicalScheduling.Word(definition.Consistency, WorkflowConsistency.Any));
        if (group?.Fallback is { } fallback) WriteValue(buffer, "fallback", fallback.Json);
        WriteTasks(buffer, definition, "finally", Section.Finally);
        WriteField(buffer, "if_unknown", CanonicalScheduling.Word(group?.IfUnknown ?? default, IfUnknown.Skip));
        WriteField(buffer, "labels", RunLabels.ToJson(definition.Labels));
        if (definition.MaxConcurrency > 0) WriteField(buffer, "max_concurrency", definition.MaxConcurrency);
        if (definition.Name != WorkflowDefaults.Name) WriteField(buffer, "name", definition.Name);
        WriteTasks(buffer, definition, "on_failure", Section.OnFailure);
        WriteField(buffer, "on_partial_failure", CanonicalScheduling.Word(group?.OnPartialFailure ?? default, PartialFailure.Abort));
        WriteField(buffer, "on_winner_change", CanonicalScheduling.Word(definition.OnWinnerChange, WinnerChangePolicy.Accept));
        if (definition.HasOutput) WriteValue(buffer, "output", definition.Output);
        if (group?.IsSequential == true) WriteField(buffer, "parallelism", "sequential");
        if (definition.Retention is { } retention) WriteField(buffer, "retention", DurationText.Of(retention));
        if (definition.IsInSaga && group is not null) WriteField(buffer, "saga", true);
        WriteTasks(buffer, definition, "tasks", Section.Tasks);
        WriteField(buffer, "timeout", CanonicalFlow.Of(definition.Timeout));
    }

    private static void WriteTasks(CanonicalBuffer buffer, WorkflowDefinition definition, string name, Section section)
    {
        var tasks = definition.Tasks.Where(task => task.Flow.Section == section).ToList();
        if (tasks.Count == 0) return;
        buffer.Name(name);
        buffer.Open('[');
        foreach (var task in tasks) WriteTask(buffer, definition, task);
        buffer.Close(']');
    }

    private static void WriteBody(CanonicalBuffer buffer, string name, WorkflowDefinition body)
    {
        buffer.Name(name);
        buffer.Open('{');
        WriteFields(buffer, body);
        buffer.Close('}');
    }

    // Members in sorted order; a test compares with CanonicalJson, which sorts.
    private static void WriteTask(CanonicalBuffer buffer, WorkflowDefinition definition, TaskDefinition task)
    {
        buffer.Item();
        buffer.Open('{');
        if (task.Flow.Body is { } body) WriteBody(buffer, "$body", body);
        if (task.Arguments.Count > 0)
        {
            buffer.Name("arguments");
            CanonicalJson.Write(buffer, task.Arguments);
        }
        if (task.AtMostOnce)
        {
            buffer.Name("at_most_once");
            buffer.Raw("true");
        }
        WriteList(buffer, "capabilities", task.Need.CapabilityList());
        WriteField(buffer, "circuit_breaker", CanonicalScheduling.Of(task.Scheduling.Breaker));
        if (task.Compensation is { } compensation) WriteBody(buffer, "compensate", compensation);
        WriteField(buffer, "concurrency", CanonicalScheduling.Of(task.Scheduling.Limits, rates: false));
        WriteDependsOn(buffer, definition, task);
        if (task.Flow.Every != TaskFlow.Default.Every) WriteField(buffer, "every", CanonicalFlow.Of(task.Flow.Every));
        WriteField(buffer, "fairness", CanonicalScheduling.Of(task.Scheduling.Fairness));
        buffer.Name("id");
        buffer.Text(task.Id);
        if (task.Flow.MaxRounds != TaskFlow.Default.MaxRounds) WriteField(buffer, "max_rounds", task.Flow.MaxRounds);
        WriteField(buffer, "placement", CanonicalScheduling.Of(task.Scheduling.Placement));
        if (task.Scheduling.IsPreemptible) WriteField(buffer, "preemptible", true);
        WriteField(buffer, "priority", CanonicalScheduling.Of(task.Scheduling.Priority));
        WriteField(buffer, "rate", CanonicalScheduling.Of(task.Scheduling.Limits, rates: true));
        if (task.IsReplayed) WriteField(buffer, "replay", true);
        if (!IsDefault(task.Retry, task.Need)) WriteRetry(buffer, task.Retry);
        WriteField(buffer, "run_if", CanonicalFlow.RuleOf(task.Flow));
        if (task.StrictFencing)
        {
            buffer.Name("strict_fencing");
            buffer.Raw("true");
        }
        if (task.Timeout != WorkflowDefaults.TimeoutOf(task.Need)) WriteMilliseconds(buffer, "timeout_ms", task.Timeout);
        buffer.Name("tool");
        buffer.Text(task.Tool);
        WriteField(buffer, "until", task.Flow.Until);
        WriteField(buffer, "when", task.Flow.When);
        buffer.Close('}');
    }

    // With control flow a reference alone may mean less than a dependency.
    private static void WriteDependsOn(CanonicalBuffer buffer, WorkflowDefinition definition, TaskDefinition task) => WriteList(buffer,
        "depends_on",
            [.. task.DependsOn.Except(definition.Level >= TaskFlow.Level ? task.Flow.Watched : task.Inputs)
                .Select(at => definition.Tasks[at].Id)]);

    private static void WriteField(CanonicalBuffer buffer, string name, JsonNode? value)
    {
        if (value is not null) WriteValue(buffer, name, value);
    }

    private static void WriteValue(CanonicalBuffer buffer, string name, JsonNode? value)
    {
        buffer.Name(name);
        CanonicalJson.Write(buffer, value);
    }

    private static void WriteList(CanonicalBuffer buffer, string name, string[] texts)
    {
        if (texts.Length == 0) return;
        buffer.Name(name);
        buffer.Open('[');
        foreach (var text in texts)
        {
            buffer.Item();
            buffer.Text(text);
        }
        buffer.Close(']');
    }

    // For a handler, one attempt is not the same as saying nothing.
    private static bool IsDefault(RetryPolicy retry, TaskNeed need) =>
        need.IsForWorker ? retry == WorkflowDefaults.NoRetry with { MaxAttempts = 0 } : retry.MaxAttempts == 1;

    private static void WriteRetry(CanonicalBuffer buffer, RetryPolicy retry)
    {
        buffer.Name("retry");
        buffer.Open('{');
        if (retry.Backoff != WorkflowDefaults.Backoff) WriteMilliseconds(buffer, "backoff_ms", retry.Backoff);
        if (retry.JitterPercent > 0) WriteField(buffer, "jitter", FormattableString.Invariant($"{retry.JitterPercent}%"));
        if (retry.MaxAttempts > 0)
        {
            buffer.Name("max_attempts");
            buffer.Integer(retry.MaxAttempts);
        }

        var longest = retry.Backoff > WorkflowDefaults.MaxBackoff ? retry.Backoff : WorkflowDefaults.MaxBackoff;
        if (retry.MaxBackoff != longest) WriteMilliseconds(buffer, "max_backoff_ms", retry.MaxBackoff);
        WriteList(buffer, "non_retryable", retry.FinalCodes.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        WriteField(buffer, "policy", CanonicalScheduling.Word(retry.Growth, BackoffGrowth.Exponential));
        buffer.Close('}');
    }

    private static void WriteMilliseconds(CanonicalBuffer buffer, string name, TimeSpan time)
    {
        buffer.Name(name);
        buffer.Integer((long)time.TotalMilliseconds);
    }
}
