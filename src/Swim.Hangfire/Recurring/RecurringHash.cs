using Hangfire;
using Hangfire.Common;
using Hangfire.Storage;
using Swim.Hangfire.Jobs;

namespace Swim.Hangfire.Recurring;

/// <summary>Converts between a recurring job and the hash in which Hangfire keeps it.</summary>
internal static class RecurringHash
{
    public const string LastJobId = nameof(LastJobId), CreatedAt = nameof(CreatedAt), LastExecution = nameof(LastExecution);
    public const string Error = nameof(Error);

    private const string Job = nameof(Job), Cron = nameof(Cron), Zone = "TimeZoneId", Queue = nameof(Queue), Misfire = nameof(Misfire);
    private const string NextExecution = nameof(NextExecution);

    public static bool HasDefinition(Dictionary<string, string> fields) => fields.Keys.Any(IsDefinition);

    /// <summary>Returns whether a field is one that Hangfire itself doesn't use.</summary>
    public static bool IsExtra(string name) =>
        !IsDefinition(name) && name is not (CreatedAt or NextExecution or LastExecution or LastJobId or "V" or Error or "RetryAttempt");

    public static Dictionary<string, string> ExtrasIn(Dictionary<string, string> fields) =>
        fields.Where(static field => IsExtra(field.Key)).ToDictionary();

    public static Dictionary<string, string> Of(RecurringEntry entry)
    {
        var payload = entry.Payload;
        var hash = new Dictionary<string, string?>
        {
            [Job] = payload.Call.ToInvocation().SerializePayload(),
            [Cron] = entry.Cron,
            [Zone] = payload.TimeZoneId,
            [Queue] = payload.Queue,
            [Misfire] = payload.Misfire.ToString("D"),
            [CreatedAt] = Text(payload.CreatedAt),
            [NextExecution] = Text(entry.NextExecution),
            [LastExecution] = Text(entry.LastExecution),
            [LastJobId] = entry.LastJobId,
            [Error] = entry.Error,
            ["V"] = "2",
        };
        return hash.Where(static field => field.Value is not null).ToDictionary(static field => field.Key, static field => field.Value!);

        static string? Text(DateTime? time) => time is { } known ? JobHelper.SerializeDateTime(known) : null;
    }

    /// <exception cref="FormatException">The hash is incomplete, or a field can't be read.</exception>
    public static RecurringEntry Read(string id, Dictionary<string, string> hash)
    {
        var call = MethodCall.Of(InvocationData.DeserializePayload(Required(Job)));
        var misfire = Enum.Parse<MisfireHandlingMode>(Optional(Misfire) ?? nameof(MisfireHandlingMode.Relaxed));
        var payload = new RecurringPayload(id, call, Optional(Zone) ?? "UTC", Optional(Queue), misfire)
        {
            CreatedAt = Time(CreatedAt) ?? DateTime.UtcNow,
        };
        return new RecurringEntry(payload, Required(Cron))
        {
            NextExecution = Time(NextExecution),
            LastExecution = Time(LastExecution),
            LastJobId = Optional(LastJobId),
        };

        string? Optional(string name) => hash.GetValueOrDefault(name) is { } value && !string.IsNullOrWhiteSpace(value) ? value : null;

        string Required(string name) => Optional(name) ?? throw new FormatException($"The recurring job '{id}' has no field '{name}'.");

        DateTime? Time(string name) => JobHelper.DeserializeNullableDateTime(Optional(name))?.ToUniversalTime();
    }

    private static bool IsDefinition(string name) => name is Job or Cron or Zone or Queue or Misfire;
}
