using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Swim.Node.Platform;

/// <summary>
/// Starts programs as a shell does: with no signal ignored that this process was not told to ignore, none blocked, and nothing is open but standard input, output and error. .NET's own
/// <see cref="Process"/> starts and awaits them, since it reaps every child where it is process 1, as in most containers.
/// </summary>
internal static partial class ProgramStart
{
    private const int PipeSignal = 13, SignalsMax = 64, SetMask = 2;
    private const int GetFlags = 1, SetFlags = 2, CloseOnExec = 1;

    // Of processes that began while one was started; where there are more, the rest is not looked at.
    private const int MeanwhileMax = 1_000;
    private static readonly Lock Gate = new();
    private static bool _isPrepared;

    /// <summary>Starts a program whose descendants can be found by <paramref name="mark"/>.</summary>
    /// <exception cref="System.ComponentModel.Win32Exception">The system would not.</exception>
    public static Process Start(ProcessStartInfo program, ulong mark)
    {
        lock (Gate)
        {
            Prepare();
            var newest = NewestProcess();
            // A child takes over the mark of its parent, so this process carries it for the moment.
            if (ProcessMark.Put(0, mark) is not { } own) return StartUnblocked(program);
            Process? process = null;
            try
            {
                return process = StartUnblocked(program);
            }
            finally
            {
                ProcessMark.Put(0, own);
                TakeFromOthers(newest, process?.Id, mark, own);
            }
        }
    }

    /// <summary>
    /// Once for this process, before its first program. .NET ignores SIGPIPE; from here on by a handler that does nothing, which is not inherited. What else is ignored
    /// somebody wanted so, as <c>nohup</c> does, for the programs too. What this process was given open it keeps to itself.
    /// </summary>
    public static void Prepare()
    {
        lock (Gate)
        {
            if (_isPrepared) return;
            _isPrepared = true;
            _ = SetHandler(PipeSignal, DoNothing());
            foreach (var file in Directory.GetFiles(OpenFiles.Folder).Select(static path => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture)).Where(static file => file > 2))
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

    // What other code of this process started in the same moment has the mark too, and must not end with the program.
    private static void TakeFromOthers(int newest, int? program, ulong mark, ulong own)
    {
        var last = Math.Min(NewestProcess(), newest + MeanwhileMax);
        for (var process = newest + 1; process <= last; process++)
        {
            // The program's threads have numbers too.
            if (process != program && ProcessMark.Of(process) == mark && !Directory.Exists($"/proc/{program}/task/{process}") && IsChild(process)) ProcessMark.Put(process, own);
        }
    }

    // Numbers ascend, until they begin anew.
    private static int NewestProcess() => int.Parse(File.ReadAllText("/proc/loadavg").Split(' ')[^1], CultureInfo.InvariantCulture);

    private static bool IsChild(int process)
    {
        try
        {
            // "number (name) state parent", where the name may hold anything.
            var stat = File.ReadAllText($"/proc/{process}/stat");
            return stat[(stat.LastIndexOf(')') + 1)..].Split(' ')[2] == Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
        }
        catch (IOException)
        {
            return false; // It has ended.
        }
    }

    // It must be no managed code; any function that takes a number and changes nothing does.
    private static nint DoNothing() => NativeLibrary.GetExport(NativeLibrary.Load("libc", typeof(ProgramStart).Assembly, null), "abs");

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetHandler(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "pthread_sigmask")]
    private static partial int ExchangeMask(int how, byte[] set, byte[] old);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int ControlFile(int file, int command, int value);
}
