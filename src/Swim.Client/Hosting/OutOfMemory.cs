namespace Swim.Client;

/// <summary>
/// Helps background work survive a moment in which the application has used up the heap. Any allocation can fail then. Rethrowing another
/// thread's exception, as an <c>await</c> does after a cancellation, can even crash the runtime. Callers therefore pause before they clean
/// up.
/// </summary>
internal static class OutOfMemory
{
    private const int PauseMs = 100;
    private const int PausesMax = 50;
    private const int ProbeBytes = 4 << 20;

    /// <summary>Returns true if the exception is an <see cref="OutOfMemoryException"/> or wraps one.</summary>
    public static bool Caused(Exception? exception) =>
        exception is OutOfMemoryException || (exception is not null && Caused(exception.InnerException));

    /// <summary>Waits up to five seconds for the heap to have free space. It blocks the thread, because a timer would allocate.</summary>
    public static void Pause()
    {
        var pauses = 0;
        do Thread.Sleep(PauseMs);
        while (++pauses < PausesMax && !HasFreeMemory());
    }

    // The runtime's statistics count garbage as used, so only an allocation can tell.
    private static bool HasFreeMemory()
    {
        try
        {
            GC.KeepAlive(GC.AllocateUninitializedArray<byte>(ProbeBytes));
            return true;
        }
        catch (OutOfMemoryException)
        {
            return false;
        }
    }
}
