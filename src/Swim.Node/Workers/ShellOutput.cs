using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using Swim.Core.Contract;
using Swim.Core.Workflows;
using Swim.Node.Documents;
using Swim.Node.Secrets;

namespace Swim.Node.Workers;

/// <summary>
/// Collects the standard output and standard error of a <c>shell:exec</c> program, up to a limit for both together. It masks secrets, and
/// reports lines for the task's log as they arrive.
/// </summary>
internal sealed class ShellOutput(Process process, int bytesMax, SecretMask mask, Action<string, string>? onLines) : IDisposable
{
    private const int GraceSlices = 10;

    private readonly MemoryStream _output = new();
    private readonly MemoryStream _error = new();
    private readonly CancellationTokenSource _limitReached = new();
    private int _bytes;

    /// <summary>True if the program has exceeded the output limit.</summary>
    public bool IsTooLarge => Volatile.Read(ref _bytes) > bytesMax;

    /// <summary>True if standard output must also be parsed as JSON.</summary>
    public bool IsJson { get; init; }

    /// <summary>True if a secret was masked in the program's output.</summary>
    public bool HadSecret { get; private set; }

    /// <summary>The last bytes of both streams. Read this only after <see cref="ReadToEndAsync"/> has returned.</summary>
    public OutputTail Tail => new(TailOf(_output), TailOf(_error));

    /// <summary>
    /// Adds both streams to a task's result, as <c>stdout</c> and <c>stderr</c>. A stream that isn't valid UTF-8 is added as
    /// <c>stdout_base64</c> or <c>stderr_base64</c> instead.
    /// </summary>
    /// <returns>An error message if standard output should be JSON but isn't; otherwise, null.</returns>
    public string? WriteTo(JsonObject result)
    {
        Write(result, "stdout", _output);
        Write(result, "stderr", _error);
        if (!IsJson) return null;
        if (TextDecoding.Decode(_output.GetBuffer(), (int)_output.Length, out var problem) is not { } text)
            return $"It {problem}.";
        var reading = JsonDocumentReader.Read(Encoding.UTF8.GetBytes(text));
        result["json"] = reading.Root?.ToJsonNode();
        return reading.Error?.ToString();
    }

    /// <summary>
    /// Reads until the program has exited and both streams have ended, waiting at most <paramref name="grace"/> after the exit. It returns
    /// early if the output exceeds the limit.
    /// </summary>
    public async Task ReadToEndAsync(TimeSpan grace, CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _limitReached.Token);
        var reading = Task.WhenAll(
            ReadAsync(process.StandardOutput.BaseStream, _output, "stdout", stop.Token),
            ReadAsync(process.StandardError.BaseStream, _error, "stderr", stop.Token));
        try
        {
            await process.WaitForExitAsync(stop.Token).ConfigureAwait(false);
            // One long timer could expire while the readers get no CPU time, which would cut the output short.
            for (var slice = 0; slice < GraceSlices && !reading.IsCompleted; slice++)
                await reading.WaitAsync(grace / GraceSlices, stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await stop.CancelAsync().ConfigureAwait(false);
            await reading.ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The readers must stop writing to the buffers before the caller reads them.
            await stop.CancelAsync().ConfigureAwait(false);
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
        }
    }

    public void Dispose() => _limitReached.Dispose();

    private static ReadOnlyMemory<byte> TailOf(MemoryStream stream)
    {
        var length = (int)Math.Min(stream.Length, OutputTail.BytesMax);
        return stream.GetBuffer().AsMemory((int)stream.Length - length, length);
    }

    // Invalid UTF-8 is never repaired, because other tasks compute with this value. It gets a different name instead, so a task that refers
    // to the text gets an error.
    private static void Write(JsonObject result, string name, MemoryStream stream)
    {
        var bytes = stream.GetBuffer().AsSpan(0, (int)stream.Length);
        if (Utf8.IsValid(bytes)) result[name] = Encoding.UTF8.GetString(bytes);
        else result[name + "_base64"] = Convert.ToBase64String(bytes);
    }

    private async Task ReadAsync(Stream stream, MemoryStream into, string name, CancellationToken cancellation)
    {
        using var lines = new OutputLineReporter(into, text => onLines?.Invoke(name, text));
        var buffer = new byte[4_096];
        for (int read; (read = await stream.ReadAsync(buffer, cancellation).ConfigureAwait(false)) > 0;)
        {
            // Store the bytes before checking the limit, so that the tail is available even if the program wrote too much.
            into.Write(buffer, 0, read);
            var recent = into.GetBuffer().AsSpan(Math.Max(0, (int)into.Length - read - mask.MaxOverlap)..(int)into.Length);
            if (mask.Hide(recent)) HadSecret = true;
            lines.Report(keep: mask.PartialMatchLength(recent));
            if (Interlocked.Add(ref _bytes, read) > bytesMax)
            {
                await _limitReached.CancelAsync().ConfigureAwait(false);
                return;
            }
        }
    }
}
