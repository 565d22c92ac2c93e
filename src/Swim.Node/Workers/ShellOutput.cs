using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using Swim.Core.Contract;
using Swim.Core.Workflows.Documents;
using Swim.Node.Secrets;

namespace Swim.Node.Workers;

/// <summary>Collects what a program writes, up to a bound over both streams together.</summary>
internal sealed class ShellOutput(Process process, int bytesMax, SecretMask mask, Action<string, string>? onLines) : IDisposable
{
    private const int GraceSlices = 10;

    private readonly MemoryStream _output = new();
    private readonly MemoryStream _error = new();
    private readonly CancellationTokenSource _enough = new();
    private int _bytes;

    /// <summary>True when the program wrote more than is taken.</summary>
    public bool IsTooLarge => Volatile.Read(ref _bytes) > bytesMax;

    /// <summary>True where stdout is to be read as JSON too.</summary>
    public bool IsJson { get; init; }

    /// <summary>True where a secret was masked in what the program wrote.</summary>
    public bool HadSecret { get; private set; }

    /// <summary>The end of both streams. To be asked for once <see cref="EndedAsync"/> has returned.</summary>
    public OutputTail Tail => new(EndOf(_output), EndOf(_error));

    /// <summary>Puts both streams into a result: <c>stdout</c> and <c>stderr</c>, and of one that is not UTF-8 <c>stdout_base64</c> or <c>stderr_base64</c> in its place.</summary>
    /// <returns>Why stdout is not the JSON that it should be; else null.</returns>
    public string? WriteTo(JsonObject result)
    {
        Write(result, "stdout", _output);
        Write(result, "stderr", _error);
        if (!IsJson) return null;
        if (TextDecoding.Decode(_output.GetBuffer().AsSpan(0, (int)_output.Length), out var fault) is not { } text) return $"It {fault}.";
        var reading = JsonDocumentReader.Read(Encoding.UTF8.GetBytes(text));
        result["json"] = reading.Root?.ToJsonNode();
        return reading.Error?.ToString();
    }

    /// <summary>Returns when the program has ended and both streams too, at most <paramref name="grace"/> later; or when it wrote too much.</summary>
    public async Task EndedAsync(TimeSpan grace, CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _enough.Token);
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
            // The readers must be done with the buffers before anyone looks at them.
            await stop.CancelAsync().ConfigureAwait(false);
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
        }
    }

    public void Dispose() => _enough.Dispose();

    private static ReadOnlyMemory<byte> EndOf(MemoryStream stream)
    {
        var length = (int)Math.Min(stream.Length, OutputTail.BytesMax);
        return stream.GetBuffer().AsMemory((int)stream.Length - length, length);
    }

    // A text that others compute with is never changed: who refers to one that is none is told so.
    private static void Write(JsonObject result, string name, MemoryStream stream)
    {
        var bytes = stream.GetBuffer().AsSpan(0, (int)stream.Length);
        if (Utf8.IsValid(bytes)) result[name] = Encoding.UTF8.GetString(bytes);
        else result[name + "_base64"] = Convert.ToBase64String(bytes);
    }

    private async Task ReadAsync(Stream stream, MemoryStream into, string name, CancellationToken cancellation)
    {
        using var lines = new OutputLines(into, text => onLines?.Invoke(name, text));
        var buffer = new byte[4_096];
        for (int read; (read = await stream.ReadAsync(buffer, cancellation).ConfigureAwait(false)) > 0;)
        {
            // The last bytes are shown of one that wrote too much too.
            into.Write(buffer, 0, read);
            var recent = into.GetBuffer().AsSpan(Math.Max(0, (int)into.Length - read - mask.Reach)..(int)into.Length);
            if (mask.Hide(recent)) HadSecret = true;
            lines.Tell(keep: mask.OpenEndOf(recent));
            if (Interlocked.Add(ref _bytes, read) > bytesMax)
            {
                await _enough.CancelAsync().ConfigureAwait(false);
                return;
            }
        }
    }
}
