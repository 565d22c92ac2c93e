using System.Runtime.InteropServices;

namespace Swim.Chaos;

/// <summary>The script's word that this process is to end in order: SIGTERM.</summary>
internal sealed class Ending : IDisposable
{
    private readonly CancellationTokenSource _source = new();
    private readonly PosixSignalRegistration _signal;

    public Ending() => _signal = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);

    public CancellationToken Token => _source.Token;

    public void Dispose()
    {
        _signal.Dispose();
        _source.Dispose();
    }

    private void OnSignal(PosixSignalContext context)
    {
        context.Cancel = true;
        _source.Cancel();
    }
}
