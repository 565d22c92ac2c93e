using System.Runtime.InteropServices;

/// <summary>
/// Makes an application misbehave on a signal, when this assembly is named in <c>DOTNET_STARTUP_HOOKS</c>. The runtime requires this type
/// name, outside any namespace.
/// </summary>
internal static class StartupHook
{
    private const PosixSignal User1 = (PosixSignal)10, User2 = (PosixSignal)12;

    private static readonly List<PosixSignalRegistration> Registrations = [];

    public static void Initialize()
    {
        if (!OperatingSystem.IsLinux()) return;
        AppDomain.CurrentDomain.UnhandledException += static (_, crash) => ReportCrash(crash?.ExceptionObject);
        Registrations.Add(PosixSignalRegistration.Create(User1, static signal => Start(signal, ExhaustHeap)));
        Registrations.Add(PosixSignalRegistration.Create(User2, static signal => Start(signal, BlockThreadPool)));
    }

    // The runtime only prints "Out of memory." The stack is still intact here, and the heap has room again after a moment.
    private static void ReportCrash(object? exception)
    {
        Thread.Sleep(TimeSpan.FromSeconds(2));
        Console.WriteLine($"chaos: crash on {Thread.CurrentThread.Name}: {Environment.StackTrace.ReplaceLineEndings("")}");
        Console.WriteLine(exception);
    }

    private static void Start(PosixSignalContext signal, ThreadStart fault)
    {
        signal.Cancel = true;
        new Thread(fault) { IsBackground = true }.Start();
    }

    private static void ExhaustHeap()
    {
        try
        {
            ReadTooMuch();
        }
        catch (OutOfMemoryException)
        {
            Thread.Sleep(TimeSpan.FromSeconds(1));
            Console.WriteLine("chaos: caught OutOfMemoryException");
        }
    }

    // With small rows, the runtime's own threads abort the process far more often, and sometimes without a stack trace.
    private static void ReadTooMuch()
    {
        var rows = new LinkedList<byte[]>();
        while (rows.Count < 10_000) rows.AddLast(new byte[500_000]);
    }

    private static void BlockThreadPool()
    {
        var untilMs = Environment.TickCount64 + 35_000;
        for (var item = 0; item < 5_000; item++)
            ThreadPool.QueueUserWorkItem(_ => Thread.Sleep((int)Math.Max(0, untilMs - Environment.TickCount64)));
    }
}
