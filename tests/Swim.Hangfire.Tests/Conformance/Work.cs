namespace Swim.Hangfire.Tests.Conformance;

/// <summary>The jobs that several topics use.</summary>
public static class Work
{
    public static void Nothing()
    {
    }

    public static void Record(string tag, string text) => Probe.Of(tag).Add(text);

    public static T Echo<T>(string tag, T value)
    {
        Probe.Of(tag).Value = value;
        return value;
    }

    public static string Repeat(int length) => new('x', length);

    public static void RecordResult(string tag, [FromResult] string? result) => Record(tag, result ?? "no result");

    [AutomaticRetry(Attempts = 0)]
    public static void FailFirst(string tag)
    {
        if (Probe.Of(tag).Add("ran") == 1) throw new InvalidOperationException("The first run fails.");
    }

    [AutomaticRetry(Attempts = 0)]
    public static void Throw(string message) => throw new InvalidOperationException(message);

    public static async Task HoldAsync(string tag, CancellationToken cancel)
    {
        Record(tag, "started");
        try
        {
            await Probe.Of(tag).Opened.WaitAsync(cancel);
        }
        finally
        {
            Record(tag, cancel.IsCancellationRequested ? "cancelled" : "finished");
        }
    }
}
