using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Swim.Node.Platform;

/// <summary>
/// Tags a program on Linux with a unique number, its mark, which all its descendants inherit. They can then be found and killed even after
/// they have been reparented.
/// </summary>
/// <remarks>
/// The mark is stored as the soft limit RLIMIT_LOCKS. Linux has ignored that limit since 2.4.25, fork and exec preserve it, and it can be
/// read for any process without privileges or files. The alternatives are unreliable, because a daemon typically changes its parent,
/// process group, session and environment. On a system that doesn't store this limit, such as gVisor, there are no marks.
/// </remarks>
internal static partial class ProcessMark
{
    private const int RLIMIT_LOCKS = 10;

    // Each round kills the processes that were forked during the previous round. More than a few rounds are needed only if programs fork
    // endlessly.
    private const int RoundsMax = 100;

    // All marks that this process assigns start with the same nine digits, which `ShellGuard` searches for.
    private const ulong MarksPerProcess = 1_000_000_000;
    private static readonly ulong FirstMark = (ulong)RandomNumberGenerator.GetInt32(100_000_000, 1_000_000_000) * MarksPerProcess;
    private static ulong _count;

    /// <summary>The decimal digits that all marks from this process start with.</summary>
    public static string Prefix => (FirstMark / MarksPerProcess).ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns a new, unique mark.</summary>
    public static ulong Next() => FirstMark + (Interlocked.Increment(ref _count) % MarksPerProcess);

    /// <summary>Returns the mark of a process, or null if it can't be read.</summary>
    public static ulong? Of(int process) => TryExchange(process, null, out var old) ? old.Soft : null;

    /// <summary>
    /// Sets the mark of a process, or of this process if the ID is 0. Returns the previous value, or null if the mark can't be set.
    /// </summary>
    public static ulong? Set(int process, ulong mark) =>
        TryExchange(process, null, out var old) && TryExchange(process, old with { Soft = mark }, out _) ? old.Soft : null;

    /// <summary>
    /// Kills every process that has <paramref name="mark"/>. A process of another user survives if this process isn't allowed to kill it.
    /// </summary>
    public static void Kill(ulong mark)
    {
        var killed = new HashSet<int>();
        for (var round = 0; round < RoundsMax && KillMore(mark, killed); round++)
        {
        }
    }

    /// <summary>
    /// Removes the mark from the descendants of a program that has exited by itself. They keep running, because that is how programs start
    /// services.
    /// </summary>
    public static void Release(ulong mark)
    {
        foreach (var process in ProcessIds())
        {
            if (process != Environment.ProcessId && TryExchange(process, null, out var limit) && limit.Soft == mark)
                _ = TryExchange(process, limit with { Soft = limit.Hard }, out _);
        }
    }

    private static bool KillMore(ulong mark, HashSet<int> killed)
    {
        var before = killed.Count;
        foreach (var process in ProcessIds())
        {
            if (process != Environment.ProcessId && Of(process) == mark && killed.Add(process)) _ = Libc.SendSignal(process, Libc.SIGKILL);
        }

        return killed.Count > before;
    }

    private static IEnumerable<int> ProcessIds()
    {
        foreach (var directory in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(directory.AsSpan()), NumberStyles.None, CultureInfo.InvariantCulture, out var process))
                yield return process;
        }
    }

    private static unsafe bool TryExchange(int process, Limit? value, out Limit old)
    {
        var (newLimit, oldLimit) = (value.GetValueOrDefault(), default(Limit));
        // The layout of `Limit` matches struct rlimit only on 64-bit Linux.
        var isDone = OperatingSystem.IsLinux() && Environment.Is64BitProcess
            && SetLimit(process, RLIMIT_LOCKS, value is null ? null : &newLimit, &oldLimit) == 0;
        old = oldLimit;
        return isDone;
    }

    private record struct Limit(ulong Soft, ulong Hard);

    [LibraryImport("libc", EntryPoint = "prlimit")]
    private static unsafe partial int SetLimit(int process, int resource, Limit* value, Limit* old);
}
