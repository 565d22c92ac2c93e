using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Swim.Node.Platform;

/// <summary>
/// A number that a program and all that descend from it carry, by which they are found whoever is their parent by then. It is the soft
/// limit RLIMIT_LOCKS: Linux has asked nobody for it since 2.4.25, fork and exec hand it on, and it can be read of every process.
/// Parent, process group, session and environment are what a daemon changes first. Needs no privilege and no file. Where the system
/// keeps no such limit (gVisor) there are no marks.
/// </summary>
internal static partial class ProcessMark
{
    private const int LimitOfLocks = 10;

    // A round finds what was forked while the one before killed; more than a few are needed only where programs fork without end.
    private const int RoundsMax = 100;

    // The marks of one process begin with the same nine digits: its guard looks for those.
    private const ulong MarksOfOneProcess = 1_000_000_000;
    private static readonly ulong First = (ulong)RandomNumberGenerator.GetInt32(100_000_000, 1_000_000_000) * MarksOfOneProcess;
    private static ulong _count;

    /// <summary>What the marks of this process begin with, in decimal digits.</summary>
    public static string Beginning => (First / MarksOfOneProcess).ToString(CultureInfo.InvariantCulture);

    /// <summary>One that no other program has.</summary>
    public static ulong Next() => First + (Interlocked.Increment(ref _count) % MarksOfOneProcess);

    /// <summary>The mark of a process; null where it cannot be read.</summary>
    public static ulong? Of(int process) => TryExchange(process, null, out var old) ? old.Soft : null;

    /// <summary>Gives a process a mark, 0 for this one; gives the one it had, or null where that is not possible.</summary>
    public static ulong? Put(int process, ulong mark) =>
        TryExchange(process, null, out var old) && TryExchange(process, old with { Soft = mark }, out _) ? old.Soft : null;

    /// <summary>Ends every process that carries <paramref name="mark"/>. What runs as another user stays where this process may not end it.</summary>
    public static void Kill(ulong mark)
    {
        var killed = new HashSet<int>();
        for (var round = 0; round < RoundsMax && KillMore(mark, killed); round++)
        {
        }
    }

    /// <summary>What a program left behind that ended by itself is no longer part of it: services are started so.</summary>
    public static void Release(ulong mark)
    {
        foreach (var process in Running())
        {
            if (process != Environment.ProcessId && TryExchange(process, null, out var limit) && limit.Soft == mark) _ = TryExchange(process, limit with { Soft = limit.Hard }, out _);
        }
    }

    private static bool KillMore(ulong mark, HashSet<int> killed)
    {
        var before = killed.Count;
        foreach (var process in Running())
        {
            if (process != Environment.ProcessId && Of(process) == mark && killed.Add(process)) _ = Libc.SendSignal(process, Libc.SIGKILL);
        }

        return killed.Count > before;
    }

    private static IEnumerable<int> Running()
    {
        foreach (var directory in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(directory.AsSpan()), NumberStyles.None, CultureInfo.InvariantCulture, out var process)) yield return process;
        }
    }

    private static unsafe bool TryExchange(int process, Limit? value, out Limit old)
    {
        var (given, before) = (value.GetValueOrDefault(), default(Limit));
        // The fields are as wide as this only there.
        var isDone = OperatingSystem.IsLinux() && Environment.Is64BitProcess && SetLimit(process, LimitOfLocks, value is null ? null : &given, &before) == 0;
        old = before;
        return isDone;
    }

    private record struct Limit(ulong Soft, ulong Hard);

    [LibraryImport("libc", EntryPoint = "prlimit")]
    private static unsafe partial int SetLimit(int process, int resource, Limit* value, Limit* old);
}
