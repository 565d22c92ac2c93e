using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Writes the canonical form of a workflow definition, which nodes store and hash to compute the workflow's ID. It is canonical JSON in the
/// document language itself, with aliases resolved and default values omitted. Equivalent YAML and JSON documents produce equal bytes, and
/// tasks keep their order. Because fields are sorted, this class can also read a few of them without parsing the whole definition.
/// </summary>
internal static class CanonicalWorkflow
{
    // This field sorts before all others, so it can be read without parsing the rest. A submitted document must not contain it.
    private const string LevelName = "$level";

    /// <summary>
    /// Returns the canonical form of <paramref name="definition"/>, which <see cref="WorkflowReader.FromCanonical"/> can read back.
    /// </summary>
    public static byte[] Write(WorkflowDefinition definition) => WriteChild(definition, null);

    /// <summary>
    /// Returns the canonical form of a definition. If <paramref name="elements"/> is set, the result is a child workflow with this body and
    /// that number of elements.
    /// </summary>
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

    /// <summary>Returns true if the canonical bytes define a child workflow. Only the start of the bytes is needed.</summary>
    internal static bool IsChild(ReadOnlySpan<byte> canonical) => ReadLevel(canonical, out var rest) > 0 && rest.StartsWith("\"$of\":"u8);

    /// <summary>
    /// Returns true if the canonical bytes define a workflow with <see cref="WorkflowConsistency.Majority"/>. Only the start of the bytes
    /// is read.
    /// </summary>
    public static bool IsMajority(ReadOnlySpan<byte> canonical)
    {
        ReadLevel(canonical, out var rest);
        return rest.StartsWith("\"consistency\":\"majority\""u8);
    }

    /// <summary>Returns the <c>DocumentFormat</c> of the canonical definition. Only the start of the bytes is needed.</summary>
    public static int LevelOf(ReadOnlySpan<byte> canonical) => ReadLevel(canonical, out _);

    /// <summary>
    /// Returns the labels of a canonical definition, in the format of <see cref="RunLabels"/>. The tasks sort after the labels, and aren't
    /// read.
    /// </summary>
    internal static IReadOnlyList<string> LabelsOf(ReadOnlySpan<byte> canonical)
    {
        try
        {
            var reader = new Utf8JsonReader(canonical, new JsonReaderOptions { MaxDepth = 2 * DocumentLimits.DepthMax });
            return reader.Read() && TrySkipTo(ref reader, "labels"u8) ? ReadLabels(ref reader) : [];
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // The error is reported when the definition is read in order to run it.
            return [];
        }
    }

    /// <summary>
    /// Returns an error if the definition, the run's input and the compiled plan (if one is stored) together exceed the size limit. Returns
    /// null otherwise.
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

    // Moves the reader to the value of a property. The names are sorted, so the search stops at the first name that sorts later.
    private static bool TrySkipTo(ref Utf8JsonReader reader, ReadOnlySpan<byte> name)
    {
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName && reader.ValueSpan.SequenceCompareTo(name) < 0)
            reader.Skip();
        return reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals(name) && reader.Read();
    }

    private static List<string> ReadLabels(ref Utf8JsonReader reader)
    {
        var labels = new List<string>();
        while (labels.Count < LabelRules.CountMax && reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.GetString();
            if (reader.Read()) labels.Add($"{name}={reader.GetString()}");
        }

        return labels;
    }

    // Returns the format, and the bytes after that field. A format that isn't a positive number is returned as int.MaxValue, so that the
    // definition counts as unsupported.
    private static int ReadLevel(ReadOnlySpan<byte> canonical, out ReadOnlySpan<byte> rest)
    {
        var prefix = "{\"$level\":"u8;
        rest = canonical.Length > 0 ? canonical[1..] : canonical;
        if (!canonical.StartsWith(prefix)) return 0;
        var end = canonical.IndexOf((byte)',');
        if (end < 0 || !Utf8Parser.TryParse(canonical[prefix.Length..end], out int level, out var consumed)) return int.MaxValue;
        if (consumed != end - prefix.Length || level <= 0) return int.MaxValue;
        rest = canonical[(end + 1)..];
        return level;
    }

    private static void WriteFields(CanonicalBuffer buffer, WorkflowDefinition definition)
    {
        var group = definition.Group;
        if (group is not null) WriteField(buffer, "$type", EnumName.Lower(group.Kind));
        if (group?.Aggregate is { } aggregate) WriteValue(buffer, "aggregate", aggregate.Json);
        WriteField(buffer, "complete", CanonicalFlow.Of(group?.Completion ?? default));
        WriteField(buffer, "consistency", CanonicalScheduling.NameUnlessDefault(definition.Consistency, WorkflowConsistency.Any));
        if (group?.Fallback is { } fallback) WriteValue(buffer, "fallback", fallback.Json);
        WriteTasks(buffer, definition, "finally", Section.Finally);
        WriteField(buffer, "if_unknown", CanonicalScheduling.NameUnlessDefault(group?.IfUnknown ?? default, IfUnknown.Skip));
        WriteField(buffer, "labels", RunLabels.ToJson(definition.Labels));
        if (definition.MaxConcurrency > 0) WriteField(buffer, "max_concurrency", definition.MaxConcurrency);
        if (definition.Name != WorkflowDefaults.Name) WriteField(buffer, "name", definition.Name);
        WriteTasks(buffer, definition, "on_failure", Section.OnFailure);
        WriteField(buffer, "on_partial_failure",
            CanonicalScheduling.NameUnlessDefault(group?.OnPartialFailure ?? default, PartialFailure.Abort));
        WriteField(buffer, "on_winner_change", CanonicalScheduling.NameUnlessDefault(definition.OnWinnerChange, WinnerChangePolicy.Accept));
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

    // The members must be written in sorted order. A test compares the result with that of CanonicalJson, which sorts them.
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
        if (task.Scheduling.UsesHandlerSettings) WriteField(buffer, "use_handler_settings", true);
        WriteField(buffer, "when", task.Flow.When);
        buffer.Close('}');
    }

    // Omits some of the dependencies that the task's references imply. Without control flow, those are the tasks whose outputs it uses.
    // With control flow, only the dependencies that merely have to finish (`TaskFlow.Watched`) are omitted, because listing them in
    // `depends_on` would make their outcomes matter.
    private static void WriteDependsOn(CanonicalBuffer buffer, WorkflowDefinition definition, TaskDefinition task) => WriteList(buffer,
        "depends_on",
            [.. task.DependsOn.Except(definition.Level >= DocumentFormat.ControlFlow ? task.Flow.Watched : task.Inputs)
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

    // For a worker's tool, an explicit single attempt isn't the default, because it overrides the handler's own setting.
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

        var defaultMaxBackoff = retry.Backoff > WorkflowDefaults.MaxBackoff ? retry.Backoff : WorkflowDefaults.MaxBackoff;
        if (retry.MaxBackoff != defaultMaxBackoff) WriteMilliseconds(buffer, "max_backoff_ms", retry.MaxBackoff);
        WriteList(buffer, "non_retryable", retry.FinalCodes.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        WriteField(buffer, "policy", CanonicalScheduling.NameUnlessDefault(retry.Growth, BackoffGrowth.Exponential));
        buffer.Close('}');
    }

    private static void WriteMilliseconds(CanonicalBuffer buffer, string name, TimeSpan time)
    {
        buffer.Name(name);
        buffer.Integer((long)time.TotalMilliseconds);
    }
}
