using System.Diagnostics;
using System.Net.Sockets;
using StackExchange.Redis;

namespace Swim.Hangfire.Tests.Migration;

/// <summary>A server that keeps its data in memory, and listens only on a socket in the given folder.</summary>
internal sealed class RedisServer : IDisposable
{
    public const string Program = "/usr/bin/redis-server", Missing = "Redis is missing. Run: apt-get install redis-server";

    private readonly Process _process;

    public RedisServer(string folder)
    {
        var socket = Path.Combine(folder, "redis");
        _process = Process.Start(Program, ["--port", "0", "--unixsocket", socket, "--save", "", "--dir", folder, "--logfile", "redis.log"]);
        var timeout = (int)Wait.Timeout.TotalMilliseconds;
        Assert.True(SpinWait.SpinUntil(() => File.Exists(socket), timeout), "Redis didn't start.");
        Connection = ConnectionMultiplexer.Connect(new ConfigurationOptions
        {
            EndPoints = { new UnixDomainSocketEndPoint(socket) },
            ConnectTimeout = timeout,
            SyncTimeout = timeout,
            AsyncTimeout = timeout,
        });
    }

    public ConnectionMultiplexer Connection { get; }

    public void Dispose()
    {
        Connection.Dispose();
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
