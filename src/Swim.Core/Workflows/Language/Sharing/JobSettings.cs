using System.Buffers;
using System.Buffers.Text;

namespace Swim.Core.Workflows;

/// <summary>
/// The settings in which one job can differ from the other jobs of its handler or workflow method. They are stored in the job's definition,
/// but a node applies them to a shared definition instead of parsing that of each job.
/// </summary>
/// <param name="Attempts">The maximum number of attempts, or 0 for the handler's setting.</param>
/// <param name="Backoff">The delay before the first retry.</param>
/// <param name="MaxBackoff">The longest retry delay.</param>
/// <param name="Timeout">The time limit of a handler's attempt or of a method's whole run, or zero if the job sets none.</param>
/// <param name="Priority">The job's priority.</param>
internal readonly record struct JobSettings(int Attempts, TimeSpan Backoff, TimeSpan MaxBackoff, TimeSpan Timeout, Priority Priority)
{
    /// <summary>The settings of a job without options.</summary>
    public static readonly JobSettings Default = new(0, TimeSpan.FromSeconds(2), TimeSpan.FromHours(1), TimeSpan.Zero, Priority.Normal);

    private static ReadOnlySpan<byte> IdField => "\"id\":\"swim-job\""u8;

    private static ReadOnlySpan<byte> DefaultRetryField => ""","retry":{"backoff_ms":2000,"max_backoff_ms":3600000}"""u8;

    /// <summary>
    /// Extracts the settings from a job's canonical definition, and writes that definition with the default settings to <c>rest</c>.
    /// Returns null if the settings are the default ones, or if the definition isn't exactly in the form that a node writes for a job.
    /// </summary>
    /// <remarks>Fields are sorted and the job's task comes last, so all the settings are between the task's ID and the end.</remarks>
    public static JobSettings? Extract(ReadOnlySpan<byte> canonical, IBufferWriter<byte> rest)
    {
        if (canonical.LastIndexOf(IdField) is not (>= 0 and var idAt)) return null;
        var head = canonical[..(idAt + IdField.Length)];
        var tail = canonical[head.Length..];
        var settings = Default with { Priority = ReadPriority(ref tail) };
        var isMethod = Skip(ref tail, ""","replay":true"""u8);
        if (!isMethod && !TryReadAttemptFields(ref tail, ref settings)) return null;

        var fromTool = tail;
        if (!Skip(ref tail, ",\"tool\":\""u8) || tail.IndexOfAny("\"\\"u8) is not (>= 0 and var toolLength)) return null;
        tail = tail[toolLength..];
        if (!Skip(ref tail, isMethod ? "\"}]"u8 : "\",\"use_handler_settings\":true}]"u8)) return null;
        var lastFields = fromTool[..^tail.Length];
        if (isMethod && ReadMilliseconds(ref tail, ",\"timeout\":\""u8) is { } timeout)
        {
            if (timeout <= TimeSpan.Zero || timeout > WorkflowLimits.WaitMax || !Skip(ref tail, "ms\""u8)) return null;
            settings = settings with { Timeout = timeout };
        }

        if (settings == Default || !tail.SequenceEqual("}"u8)) return null;
        rest.Write(head);
        rest.Write(isMethod ? ""","replay":true"""u8 : DefaultRetryField);
        rest.Write(lastFields);
        rest.Write(tail);
        return settings;
    }

    /// <summary>
    /// Returns a copy of a job's definition with these settings, or null for any other definition. The original must have the default ones.
    /// </summary>
    public WorkflowDefinition? ApplyTo(WorkflowDefinition definition)
    {
        if (definition is not { Kind: not WorkflowKind.Graph, Tasks: [.., { Id: JobConventions.TaskId } job] }) return null;
        var scheduling = Priority == job.Scheduling.Priority ? job.Scheduling : job.Scheduling with { Priority = Priority };
        var retry = job.IsReplayed ? job.Retry : new RetryDraft(Attempts, Backoff, MaxBackoff).WithDefaults(default);
        var tasks = definition.Tasks.ToArray();
        tasks[^1] = job with { Scheduling = scheduling, Retry = retry, Timeout = job.IsReplayed ? job.Timeout : Timeout };
        return definition with
        {
            Shared = definition.Shared ?? definition,
            Tasks = tasks,
            Timeout = job.IsReplayed && Timeout > TimeSpan.Zero ? Timeout : definition.Timeout,
        };
    }

    private static Priority ReadPriority(ref ReadOnlySpan<byte> tail) =>
        Skip(ref tail, ",\"priority\":\"critical\""u8) ? Priority.Critical
        : Skip(ref tail, ",\"priority\":\"high\""u8) ? Priority.High
        : Skip(ref tail, ",\"priority\":\"low\""u8) ? Priority.Low
        : Skip(ref tail, ",\"priority\":\"background\""u8) ? Priority.Background
        : Priority.Normal;

    // Reads `retry` and `timeout_ms`. Returns false if the workflow reader would reject them, or if the policy has other fields.
    private static bool TryReadAttemptFields(ref ReadOnlySpan<byte> tail, ref JobSettings settings)
    {
        (TimeSpan? First, long? Attempts, TimeSpan? Max) retry = default;
        if (Skip(ref tail, ",\"retry\":"u8))
        {
            retry.First = ReadMilliseconds(ref tail, "{\"backoff_ms\":"u8);
            retry.Attempts = ReadInteger(ref tail, retry.First is null ? "{\"max_attempts\":"u8 : ",\"max_attempts\":"u8);
            retry.Max = ReadMilliseconds(ref tail, retry is (null, null, _) ? "{\"max_backoff_ms\":"u8 : ",\"max_backoff_ms\":"u8);
            if (retry is (null, null, null) || !Skip(ref tail, "}"u8)) return false;
        }

        var timeout = ReadMilliseconds(ref tail, ",\"timeout_ms\":"u8);
        if (retry.Attempts is < 1 or > WorkflowLimits.AttemptsMax || timeout <= TimeSpan.Zero || timeout > WorkflowLimits.TimeoutMax)
            return false;
        var first = retry.First ?? WorkflowDefaults.Backoff;
        var max = retry.Max ?? (first > WorkflowDefaults.MaxBackoff ? first : WorkflowDefaults.MaxBackoff);
        settings = new JobSettings((int)(retry.Attempts ?? 0), first, max, timeout ?? TimeSpan.Zero, settings.Priority);
        return first <= max && max <= WorkflowLimits.BackoffMax;
    }

    private static TimeSpan? ReadMilliseconds(ref ReadOnlySpan<byte> tail, ReadOnlySpan<byte> prefix) =>
        ReadInteger(ref tail, prefix) is { } ms ? TimeSpan.FromMilliseconds(ms) : null;

    // Advances past the prefix and a number that can be a duration in milliseconds, or else returns null and stays.
    private static long? ReadInteger(ref ReadOnlySpan<byte> tail, ReadOnlySpan<byte> prefix)
    {
        if (!tail.StartsWith(prefix) || !Utf8Parser.TryParse(tail[prefix.Length..], out long value, out var length)) return null;
        if (value < 0 || value > WorkflowLimits.WaitMax.TotalMilliseconds) return null;
        tail = tail[(prefix.Length + length)..];
        return value;
    }

    private static bool Skip(ref ReadOnlySpan<byte> tail, ReadOnlySpan<byte> expected)
    {
        if (!tail.StartsWith(expected)) return false;
        tail = tail[expected.Length..];
        return true;
    }
}
