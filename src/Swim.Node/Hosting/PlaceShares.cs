using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Swim.Node.Hosting;

/// <summary>
/// Limits the active connections of one port, in total and per client address. At the limit, the connection that has been idle the longest
/// is closed in favor of the new one, and its client reconnects when it needs to. <c>ConnectionLimiter</c> uses this class.
/// </summary>
internal sealed class PlaceShares
{
    /// <summary>The maximum number of connections.</summary>
    public const int Max = 4_096;

    /// <summary>The maximum number of connections from one address, so that a single client can't use all of them.</summary>
    public const int OfOneAddressMax = 3_072;

    private readonly Lock _lock = new();

    // The connections that have no call in progress, with the longest idle first.
    private readonly LinkedList<Place> _idle = [];
    private readonly Dictionary<IPAddress, int> _taken = [];
    private int _all;

    /// <summary>True while new connections are rejected.</summary>
    public bool IsFull
    {
        get
        {
            lock (_lock) return _all >= Max && _idle.Count == 0;
        }
    }

    /// <summary>Returns a permit for a connection, or null if the limit is reached and no idle connection can be closed.</summary>
    public Place? Take(ConnectionContext connection)
    {
        var address = (connection.RemoteEndPoint as IPEndPoint)?.Address.MapToIPv6() ?? IPAddress.IPv6None;
        Place? idlest = null;
        var place = new Place(this, connection, address);
        lock (_lock)
        {
            var isAddressFull = _taken.GetValueOrDefault(address) >= OfOneAddressMax;
            if (isAddressFull || _all >= Max)
            {
                idlest = _idle.FirstOrDefault(other => !isAddressFull || other.Address.Equals(address));
                if (idlest is null) return null;
                GiveBack(idlest);
            }

            _all++;
            _taken[address] = _taken.GetValueOrDefault(address) + 1;
            place.Idle = _idle.AddLast(place);
        }

        idlest?.End();
        return place;
    }

    private void GiveBack(Place place)
    {
        if (place.IsGivenBack) return;
        place.IsGivenBack = true;
        if (place.Idle is { } idle) _idle.Remove(idle);
        _all--;
        if (--_taken[place.Address] == 0) _taken.Remove(place.Address);
    }

    /// <summary>The right of one connection to stay open, until the permit is disposed.</summary>
    internal sealed class Place(PlaceShares shares, ConnectionContext connection, IPAddress address) : IDisposable
    {
        private int _calls;

        public IPAddress Address => address;

        public LinkedListNode<Place>? Idle { get; set; }

        public bool IsGivenBack { get; set; }

        /// <summary>Records that a call has started. A connection isn't evicted until all its calls have finished.</summary>
        public void BeginCall()
        {
            lock (shares._lock)
            {
                if (_calls++ > 0 || IsGivenBack) return;
                shares._idle.Remove(Idle!);
                Idle = null;
            }
        }

        /// <summary>Records that a call has finished.</summary>
        public void EndCall()
        {
            lock (shares._lock)
            {
                if (--_calls == 0 && !IsGivenBack) Idle = shares._idle.AddLast(this);
            }
        }

        /// <summary>Asks the client to disconnect. Calls that start at this moment are still served.</summary>
        public void End() => connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();

        public void Dispose()
        {
            lock (shares._lock) shares.GiveBack(this);
        }
    }
}
