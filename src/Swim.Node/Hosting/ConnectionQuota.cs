using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Swim.Node.Hosting;

/// <summary>
/// Limits the active connections of one port, in total and per client address. At the limit, the connection that has been idle the longest
/// is closed in favor of the new one, and its client reconnects when it needs to. <c>ConnectionLimiter</c> uses this class.
/// </summary>
internal sealed class ConnectionQuota
{
    /// <summary>The maximum number of connections.</summary>
    public const int Max = 4_096;

    /// <summary>The maximum number of connections from one address, so that a single client can't use all of them.</summary>
    public const int PerAddressMax = 3_072;

    private readonly Lock _lock = new();

    // The connections that have no call in progress, with the longest idle first.
    private readonly LinkedList<ConnectionPermit> _idle = [];
    private readonly Dictionary<IPAddress, int> _countByAddress = [];
    private int _count;

    /// <summary>True while new connections are rejected.</summary>
    public bool IsFull
    {
        get
        {
            lock (_lock) return _count >= Max && _idle.Count == 0;
        }
    }

    /// <summary>Returns a permit for a connection, or null if the limit is reached and no idle connection can be closed.</summary>
    public ConnectionPermit? TryAcquire(ConnectionContext connection)
    {
        var address = (connection.RemoteEndPoint as IPEndPoint)?.Address.MapToIPv6() ?? IPAddress.IPv6None;
        ConnectionPermit? evicted = null;
        var permit = new ConnectionPermit(this, connection, address);
        lock (_lock)
        {
            var isAddressFull = _countByAddress.GetValueOrDefault(address) >= PerAddressMax;
            if (isAddressFull || _count >= Max)
            {
                evicted = _idle.FirstOrDefault(other => !isAddressFull || other.Address.Equals(address));
                if (evicted is null) return null;
                Release(evicted);
            }

            _count++;
            _countByAddress[address] = _countByAddress.GetValueOrDefault(address) + 1;
            permit.IdleNode = _idle.AddLast(permit);
        }

        evicted?.RequestClose();
        return permit;
    }

    private void Release(ConnectionPermit permit)
    {
        if (permit.IsReleased) return;
        permit.IsReleased = true;
        if (permit.IdleNode is { } idle) _idle.Remove(idle);
        _count--;
        if (--_countByAddress[permit.Address] == 0) _countByAddress.Remove(permit.Address);
    }

    /// <summary>The right of one connection to stay open, until the permit is disposed.</summary>
    internal sealed class ConnectionPermit(ConnectionQuota quota, ConnectionContext connection, IPAddress address) : IDisposable
    {
        private int _calls;

        public IPAddress Address => address;

        public LinkedListNode<ConnectionPermit>? IdleNode { get; set; }

        public bool IsReleased { get; set; }

        /// <summary>Records that a call has started. A connection isn't evicted until all its calls have finished.</summary>
        public void BeginCall()
        {
            lock (quota._lock)
            {
                if (_calls++ > 0 || IsReleased) return;
                quota._idle.Remove(IdleNode!);
                IdleNode = null;
            }
        }

        /// <summary>Records that a call has finished.</summary>
        public void EndCall()
        {
            lock (quota._lock)
            {
                if (--_calls == 0 && !IsReleased) IdleNode = quota._idle.AddLast(this);
            }
        }

        /// <summary>Asks the client to disconnect. Calls that start at this moment are still served.</summary>
        public void RequestClose() => connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();

        public void Dispose()
        {
            lock (quota._lock) quota.Release(this);
        }
    }
}
