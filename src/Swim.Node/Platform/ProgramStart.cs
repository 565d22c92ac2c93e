using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Swim.Node.Platform;

/// <summary>
/// Starts programs on Linux in the same clean state as a shell does. No signal is blocked, none is ignored unless this process was told to
/// ignore it, and only standard input, output and error are open. .NET's <see cref="Process"/> still starts and awaits the programs,
/// because .NET reaps every child when it is process 1, as in most containers.
/// </summary>
internal static partial class ProgramStart
{
    private const int PipeSignal = 13, SignalsMax = 64, SetMask = 2;
    private const int GetFlags = 1, SetFlags = 2, CloseOnExec = 1;

    // The maximum number of process IDs to check that were assigned while a program was starting. Any further ones are ignored.
    private const int ConcurrentPidsMax = 1_000;
    private static readonly Lock Gate = new();
    private static bool _isPrepared;

    /// <summary>Starts a program whose descendants can be found by <paramref name="mark"/>.</summary>
    /// <exception cref="System.ComponentModel.Win32Exception">The operating system couldn't start the program.</exception>
    public static Process Start(ProcessStartInfo program, ulong mark)
    {
        lock (Gate)
        {
            Prepare();
            var lastPidBefore = LastProcessId();
            // A child inherits its parent's mark, so this process has the mark temporarily.
            if (ProcessMark.Set(0, mark) is not { } originalMark) return StartUnblocked(program);
            Process? process = null;
            try
            {
                return process = StartUnblocked(program);
            }
            finally
            {
                ProcessMark.Set(0, originalMark);
                UnmarkUnrelatedChildren(lastPidBefore, process?.Id, mark, originalMark);
            }
        }
    }

    /// <summary>
    /// Prepares this process once, before it starts its first program. .NET ignores SIGPIPE, and children would inherit that, so this
    /// method installs a handler that does nothing instead. Other ignored signals were set on purpose, as by <c>nohup</c>, and stay ignored
    /// for the programs too. All inherited file descriptors are marked close-on-exec.
    /// </summary>
    public static void Prepare()
    {
        lock (Gate)
        {
            if (_isPrepared) return;
            _isPrepared = true;
            _ = SetHandler(PipeSignal, NoOpHandler());
            foreach (var file in Directory.GetFiles(OpenFiles.Folder)
                .Select(static path => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture)).Where(static file => file > 2))
            {
                if (ControlFile(file, GetFlags, 0) is >= 0 and var flags) _ = ControlFile(file, SetFlags, flags | CloseOnExec);
            }
        }
    }

    private static Process StartUnblocked(ProcessStartInfo program)
    {
        var (none, before) = (new byte[SignalsMax * 2], new byte[SignalsMax * 2]);
        _ = ExchangeMask(SetMask, none, before);
        try
        {
            return Process.Start(program)!;
        }
        finally
        {
            _ = ExchangeMask(SetMask, before, none);
        }
    }

    // A process that other code in this process started at the same moment has inherited the mark too, and must not be killed with the
    // program.
    private static void UnmarkUnrelatedChildren(int lastPidBefore, int? program, ulong mark, ulong originalMark)
    {
        var last = Math.Min(LastProcessId(), lastPidBefore + ConcurrentPidsMax);
        for (var process = lastPidBefore + 1; process <= last; process++)
        {
            // The program's threads have IDs from the same sequence, and must keep the mark.
            if (process != program && ProcessMark.Of(process) == mark && !Directory.Exists($"/proc/{program}/task/{process}")
                && IsChild(process))
                ProcessMark.Set(process, originalMark);
        }
    }

    // The last field of /proc/loadavg is the most recently assigned process ID. IDs increase until they wrap around.
    private static int LastProcessId() => int.Parse(File.ReadAllText("/proc/loadavg").Split(' ')[^1], CultureInfo.InvariantCulture);

    private static bool IsChild(int process)
    {
        try
        {
            // The format is "pid (name) state ppid ...", where the name can contain any character.
            var stat = File.ReadAllText($"/proc/{process}/stat");
            return stat[(stat.LastIndexOf(')') + 1)..].Split(' ')[2] == Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
        }
        catch (IOException)
        {
            return false; // The process has exited.
        }
    }

    // A signal handler can't be managed code. Any native function that takes an integer and has no side effects will do.
    private static nint NoOpHandler() => NativeLibrary.GetExport(NativeLibrary.Load("libc", typeof(ProgramStart).Assembly, null), "abs");

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetHandler(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "pthread_sigmask")]
    private static partial int ExchangeMask(int how, byte[] set, byte[] old);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int ControlFile(int file, int command, int value);
}
