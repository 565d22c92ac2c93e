using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Swim.Node.Hosting;

/// <summary>
/// The places of one port, for connections that speak. No single address takes all of them. Where none is left, the connection that has
/// been without a call for the longest time ends and gives its place away; clients connect again when they need to.
/// </summary>
internal sealed class PlaceShares
{
    /// <summary>Connections at once.</summary>
    public const int Max = 4_096;

    /// <summary>Of one address.</summary>
    public const int OfOneAddressMax = 3_072;

    private readonly Lock _lock = new();
    private readonly LinkedList<Place> _idle = [];
    private readonly Dictionary<IPAddress, int> _taken = [];
    private int _all;

    /// <summary>True while nobody new is let in.</summary>
    public bool IsFull
    {
        get
        {
            lock (_lock) return _all >= Max && _idle.Count == 0;
        }
    }

    /// <summary>A place for the connection, or null where all are in use.</summary>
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

    /// <summary>The place of one connection, until it is disposed of.</summary>
    internal sealed class Place(PlaceShares shares, ConnectionContext connection, IPAddress address) : IDisposable
    {
        private int _calls;

        public IPAddress Address => address;

        public LinkedListNode<Place>? Idle { get; set; }

        public bool IsGivenBack { get; set; }

        /// <summary>A call begins: the connection keeps its place until all of its calls have ended.</summary>
        public void BeginCall()
        {
            lock (shares._lock)
            {
                if (_calls++ > 0 || IsGivenBack) return;
                shares._idle.Remove(Idle!);
                Idle = null;
            }
        }

        /// <summary>A call has ended.</summary>
        public void EndCall()
        {
            lock (shares._lock)
            {
                if (--_calls == 0 && !IsGivenBack) Idle = shares._idle.AddLast(this);
            }
        }

        /// <summary>Tells the client to go; calls that begin at this moment are still served.</summary>
        public void End() => connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();

        public void Dispose()
        {
            lock (shares._lock) shares.GiveBack(this);
        }
    }
}
