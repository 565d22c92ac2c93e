namespace Swim.Client.Values.State;

/// <summary>Collects the members of a workflow's state that can't be carried over to its next run, each with the reason.</summary>
internal sealed class StateLosses
{
    public const string TooLarge = "With it, the arguments would exceed 2 MiB. Keep less state, or mark it with [JsonIgnore].";

    private readonly OrderedDictionary<StateOrigin, string> _reasons = [];

    public bool HasAny => _reasons.Count > 0;

    public bool Contains(StateOrigin origin) => HasAny && _reasons.ContainsKey(origin);

    public void Add(StateOrigin origin, string reason) => _reasons.TryAdd(origin, reason);

    /// <exception cref="InvalidOperationException">A member is lost. The message explains the first, and lists the others.</exception>
    public void ThrowIfAny()
    {
        if (!HasAny) return;
        var (first, reason) = _reasons.GetAt(0);
        var guards = (first.Field is { } field ? CacheGuards.Of(field) : []).ConvertAll(StateOrigin.Of);
        throw new InvalidOperationException($"The next run would lose {first.Name}. {reason}"
            + (guards.Count == 0 ? "" : $" If you ignore it, also ignore {NamesOf(guards)}, or the next run would trust an empty cache.")
            + (_reasons.Count == 1 ? "" : $" The next run would also lose {NamesOf(_reasons.Keys.Skip(1))}."));
    }

    private static string NamesOf(IEnumerable<StateOrigin> origins) => string.Join(", ", origins.Select(static origin => origin.Name));
}
