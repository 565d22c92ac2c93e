using System.Diagnostics;
using Swim.Client.Security;

namespace Swim.Client.Handlers;

/// <summary>
/// Chooses the token for each stream of a worker whose token is in a file. If a node doesn't accept a changed token, the worker returns to
/// the previous one for a minute, so that a mistake in the file doesn't cost it its running attempts.
/// </summary>
internal sealed class TokenChoice(Credential file)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    private volatile string? _current;
    private string? _accepted;
    private string? _rejected;
    private long _rejectedAt;

    /// <summary>Gets the token of the current stream.</summary>
    public string Current => _current ??= Wanted;

    /// <summary>Gets whether the next stream would use another token.</summary>
    public bool HasChanged => _current is { } current && current != Wanted;

    private string Wanted => file.Text is var text && text == _rejected && Stopwatch.GetElapsedTime(_rejectedAt) < RetryDelay
        ? _accepted!
        : text;

    /// <summary>Records how the current stream has ended. Returns true if the same node should be tried next, with another token.</summary>
    public bool OnClosed(bool wasAccepted)
    {
        if (wasAccepted) _accepted = _current;
        else if (_accepted is not null && _accepted != _current) (_rejected, _rejectedAt) = (_current, Stopwatch.GetTimestamp());
        // The previous token has failed too, so it is no better than the new one.
        else if (_rejected is not null) (_accepted, _rejected) = (null, null);
        var hasChanged = HasChanged;
        _current = null;
        return hasChanged;
    }
}
