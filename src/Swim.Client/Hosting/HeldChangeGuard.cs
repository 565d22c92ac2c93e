namespace Swim.Client.Hosting;

/// <summary>
/// Fails the process if schedule changes that it holds in memory are never saved. Their calls have already returned, and an exception
/// during disposal would keep the other services from being disposed of, so only the exit code can tell the caller.
/// </summary>
/// <param name="abandon">Logs and drops the unsaved changes, and returns whether there were any.</param>
internal sealed class HeldChangeGuard(Func<bool> abandon)
{
    private bool _isWatching;
    private bool _hasLostChanges;

    /// <summary>Makes sure that the changes are checked when the process exits, because a tool may never dispose of its host.</summary>
    public void Watch()
    {
        if (!Interlocked.Exchange(ref _isWatching, true)) AppDomain.CurrentDomain.ProcessExit += OnProcessExit;
    }

    /// <summary>Gives up the changes that are still held.</summary>
    public void Abandon()
    {
        AppDomain.CurrentDomain.ProcessExit -= OnProcessExit;
        if (!abandon()) return;
        SetExitCode();
        // A value that Main returns replaces the exit code.
        if (!Interlocked.Exchange(ref _hasLostChanges, true)) AppDomain.CurrentDomain.ProcessExit += static (_, _) => FailAtExit();
    }

    private static void SetExitCode()
    {
        if (Environment.ExitCode == 0) Environment.ExitCode = 1;
    }

    // Loggers write in the background, so their entries may not appear before the process ends.
    private static void FailAtExit()
    {
        SetExitCode();
        Console.Error.WriteLine("Swim didn't save this program's changes to recurring jobs, because it stopped first or never started its "
            + "host. Start the host before you make the changes, or use AddSwimClient to send them to a running cluster.");
    }

    private void OnProcessExit(object? sender, EventArgs args)
    {
        if (abandon()) FailAtExit();
    }
}
