using System.Globalization;
using System.Runtime.CompilerServices;

namespace Swim.Client.Keys;

/// <summary>
/// Generates call IDs, and retries a call whose ID a node rejects as out of order. A call ID is a timestamp with random bits. It orders the
/// submissions and cancellations of one job key, even if they arrive late or twice. See docs/internals/jobs.md.
/// </summary>
internal static class CallIds
{
    public const string OutOfOrder = "CALL_OUT_OF_ORDER";
    public const string Ahead = "CALL_AHEAD";

    /// <summary>The warning in the response to a <c>Replace</c> call that was stored with the arguments of a newer one.</summary>
    public const string OvertakenWarning = "A newer Replace call with this key arrived first, so this job has that call's arguments.";

    private const int RetriesMax = 3;

    // IDs keep rising after the clock is set back, but only by this much ahead of it. Nodes accept no call from further ahead, so such IDs
    // would keep outbox rows waiting.
    private const long AheadUsMax = 500_000;

    private static readonly long UnixMsMax = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    // The last timestamp that was issued, for each clock, because each test cluster has its own.
    private static readonly ConditionalWeakTable<TimeProvider, StrongBox<long>> LatestUs = [];

    /// <summary>
    /// Returns a new call ID: 16 hexadecimal digits of Unix microseconds, which increase within the process, followed by 16 random digits.
    /// </summary>
    public static string Generate(ClientEnvironment environment) => Format(NextUs(environment.Time), environment.NewGuid());

    /// <summary>Returns the call ID for a time and a GUID. The same arguments always give the same ID.</summary>
    public static string Of(long unixMs, Guid random) => Format(Math.Clamp(unixMs, 1, UnixMsMax) * 1_000, random);

    /// <summary>
    /// Makes a call. If a node rejects its ID and offers another, passes that ID to <paramref name="accept"/> and repeats the call.
    /// </summary>
    public static async Task<T> SendInOrderAsync<T>(Func<Task<T>> send, Action<string> accept)
    {
        for (var retries = 0; ; retries++)
        {
            try
            {
                return await send().ConfigureAwait(false);
            }
            catch (SwimException rejection) when (retries < RetriesMax && rejection is { Code: OutOfOrder, OfferedCallId: { } offered })
            {
                accept(offered);
            }
        }
    }

    private static string Format(long unixUs, Guid random)
    {
        Span<byte> bytes = stackalloc byte[16];
        random.TryWriteBytes(bytes);
        // Each half of a GUID has some fixed bits, but in different places.
        var bits = BitConverter.ToUInt64(bytes) ^ BitConverter.ToUInt64(bytes[8..]);
        return string.Create(CultureInfo.InvariantCulture, $"{unixUs:x16}{bits:x16}");
    }

    private static long NextUs(TimeProvider time)
    {
        var latest = LatestUs.GetOrCreateValue(time);
        lock (latest)
        {
            var nowUs = Math.Max(1, (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond);
            latest.Value = latest.Value >= nowUs && latest.Value < nowUs + AheadUsMax ? latest.Value + 1 : nowUs;
            return latest.Value;
        }
    }
}
