using System.Security.Cryptography;
using Swim.Node.Web.Screens;

namespace Swim.Node.Web;

/// <summary>
/// Keeps the text searches of the latest event streams. A browser reconnects whenever a stream ends, and sends the ID of its last event.
/// That ID leads to the page's search, so the page keeps its results instead of searching again from the start.
/// </summary>
internal sealed class OpenSearches(int countMax)
{
    private const int IdLength = 32;

    private readonly Lock _lock = new();

    // The search that was resumed last is at the end.
    private readonly OrderedDictionary<(string Id, string Address), SearchProgress> _searches = [];

    /// <summary>Returns the ID for a stream's events, and its search. The ID is empty unless the address has search text.</summary>
    public (string Id, SearchProgress Search) Resume(string lastEventId, PageAddress address)
    {
        if (address[RunSearch.TextField].Length == 0) return ("", new());
        var key = (Id: lastEventId, Address: address.ToString());
        lock (_lock)
        {
            if (!_searches.Remove(key, out var search)) (key.Id, search) = (RandomNumberGenerator.GetHexString(IdLength), new());
            if (_searches.Count == countMax) _searches.RemoveAt(0);
            _searches.Add(key, search);
            return (key.Id, search);
        }
    }
}
