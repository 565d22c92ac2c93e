namespace Swim.Hangfire.Storage;

/// <summary>
/// Remembers where the latest page of a list ended. Hangfire asks for pages by their offset, so each page would otherwise read all the
/// earlier ones again. A first page always starts a new listing.
/// </summary>
internal sealed class PageCursor
{
    private const long LifetimeMs = 5_000;

    private Position? _last;

    /// <summary>Returns a page of a list, without the rows for which <paramref name="read"/> returns null.</summary>
    public List<T> Read<T>((string State, string? Queue) list, int from, int count, Func<IEnumerable<JobRow>> rows, Func<JobRow, T?> read)
        where T : class
    {
        var last = Interlocked.Exchange(ref _last, null);
        var isNext = from > 0 && last is not null && last.List == list && last.Offset == from && Environment.TickCount64 < last.ExpiresMs;
        var rest = isNext ? last!.Rest : rows().Skip(from).GetEnumerator();
        var page = new List<T>();
        while (page.Count < count && rest.MoveNext())
        {
            if (read(rest.Current) is { } item) page.Add(item);
        }

        if (page.Count == count) _last = new Position(list, (long)from + count, rest, Environment.TickCount64 + LifetimeMs);
        return page;
    }

    private sealed record Position((string State, string? Queue) List, long Offset, IEnumerator<JobRow> Rest, long ExpiresMs);
}
