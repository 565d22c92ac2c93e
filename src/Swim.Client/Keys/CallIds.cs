using System.Globalization;
using System.Runtime.CompilerServices;

namespace Swim.Client.Keys;

/// <summary>Draws the IDs that name and order the calls with one key, and repeats a call whose ID a node finds out of order.</summary>
internal static class CallIds
{
    public const string OutOfOrder = "CALL_OUT_OF_ORDER";
    public const string Ahead = "CALL_AHEAD";

    /// <summary>The warning in the response to a <c>Replace</c> call that was stored with the arguments of a newer one.</summary>
    public const string OvertakenWarning = "A newer Replace call with this key arrived first, so this job has that call's arguments.";

    private const int RepeatsMax = 3;

    // Nodes accept no call from further ahead. So after a clock was set back, rising times would keep outbox rows waiting.
    private const long AheadUsMax = 500_000;

    private static readonly long UnixMsMax = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    // Each test cluster has a clock of its own.
    private static readonly ConditionalWeakTable<TimeProvider, StrongBox<long>> LatestUs = [];

    /// <summary>Returns 16 hexadecimal digits of microseconds since 1970, which rise within the process, and 16 random ones.</summary>
    public static string Draw(Surroundings surroundings) => TextOf(NextUs(surroundings.Time), surroundings.NewGuid());

    /// <summary>Returns the same ID whenever it is given the same time and GUID.</summary>
    public static string Of(long unixMs, Guid random) => TextOf(Math.Clamp(unixMs, 1, UnixMsMax) * 1_000, random);

    /// <summary>Makes a call. If a node offers another ID for it, <paramref name="accept"/> gets that, and the call is repeated.</summary>
    public static async Task<T> SendInOrderAsync<T>(Func<Task<T>> send, Action<string> accept)
    {
        for (var repeats = 0; ; repeats++)
        {
            try
            {
                return await send().ConfigureAwait(false);
            }
            catch (SwimException refusal) when (repeats < RepeatsMax && refusal is { Code: OutOfOrder, OfferedCallId: { } offered })
            {
                accept(offered);
            }
        }
    }

    private static string TextOf(long unixUs, Guid random)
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
