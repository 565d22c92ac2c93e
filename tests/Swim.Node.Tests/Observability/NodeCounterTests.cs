using System.Net;
using System.Net.Sockets;
using Swim.Client;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Xunit;

namespace Swim.Node.Tests.Observability;

/// <summary>The counters of a node's ports, disk and process, and of the traffic between nodes, on real nodes.</summary>
public sealed class NodeCounterTests
{
    private const string Job = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: marker } }]";

    [Fact]
    [Trait("Counter", "swim_api_calls_total"), Trait("Counter", "swim_refusals_total"), Trait("Counter", "swim_connection_faults_total")]
    [Trait("Counter", "swim_udp_packets_received_total"), Trait("Counter", "swim_udp_received_bytes_total")]
    [Trait("Counter", "swim_membership_rejects_total"), Trait("Counter", "swim_events_total")]
    public async Task Bad_input_is_counted()
    {
        await using var node = await MeteredNode.StartAsync();

        await Assert.ThrowsAsync<SwimException>(() => node.Client.CancelAsync(new WorkflowId(1, 2).ToString()));
        await node.ExpectAsync(1, "swim_refusals_total", "NotFound");
        await node.ExpectAsync(1, "swim_api_calls_total", "Cancel", "NotFound");

        using var tcp = new TcpClient();
        await tcp.ConnectAsync(IPAddress.Loopback, node.Host.HttpPort);
        await tcp.GetStream().WriteAsync("This is not a request line of HTTP.\r\n\r\n"u8.ToArray());
        await node.ExpectAsync(1, "swim_connection_faults_total", "invalid_");

        using var udp = new UdpClient();
        udp.Connect(IPAddress.Loopback, node.Host.UdpPort);
        for (var packet = 0; packet < 3; packet++) await udp.SendAsync(new byte[100]);
        await node.ExpectAsync(3, "swim_udp_packets_received_total");
        await node.ExpectAsync(300, "swim_udp_received_bytes_total");
        await node.ExpectAsync(3, "swim_membership_rejects_total");
        await node.ExpectAsync(0, "swim_membership_packets_received_total");

        node.Host.Parts.State.OnFrames(new NodeId(7), [new byte[] { 0xC1, 0xC1 }]);
        await node.ExpectAsync(1, "swim_events_total", "peer_frames_malformed");
        await node.ExpectAsync(2, "swim_peer_received_bytes_total", "Malformed");
    }

    [Fact]
    [Trait("Counter", "swim_log_records_total"), Trait("Counter", "swim_log_written_bytes_total")]
    [Trait("Counter", "swim_log_damage_total")]
    public async Task Log_records_and_damage_to_them_are_counted()
    {
        await using var node = await MeteredNode.StartAsync(new NodeOptions { AcceptLogDamage = true });
        for (var job = 0; job < 3; job++) await node.RunAsync(Job);

        await MeteredNode.ExpectAsync("The difference from the log's position", async () =>
            await node.ReadAsync("swim_log_records_total") - (await node.Host.Parts.State.GetSnapshotAsync())!.LogPosition, 0, 0);
        var before = await node.ReadAsync("swim_log_written_bytes_total");
        await node.RunAsync(LargeJob(100_000));
        Assert.InRange(await node.ReadAsync("swim_log_written_bytes_total") - before, 100_000, 400_000);

        await node.RestartAsync(static directory => Assert.True(DamageMarkers(directory, "*") > 0));
        await node.ExpectAsync(1, "swim_log_damage_total");
    }

    [Fact]
    [Trait("Counter", "swim_checkpoints_total"), Trait("Counter", "swim_damaged_buckets_total")]
    public async Task Checkpoints_and_damage_to_them_are_counted()
    {
        await using var node = await MeteredNode.StartAsync(new NodeOptions { CheckpointMib = 1, AcceptLogDamage = true });
        await node.RunAsync(Job);
        await node.ExpectAsync(0, "swim_checkpoints_total");

        for (var job = 0; job < 20 && await node.ReadAsync("swim_log_written_bytes_total") < 1_200_000; job++)
            await node.RunAsync(LargeJob(100_000));
        await node.ExpectAsync(1, "swim_checkpoints_total", "completed");

        await node.RestartAsync(static directory => Assert.Equal(1, DamageMarkers(directory, "state-*.part")));
        await node.ExpectAsync(1, "swim_damaged_buckets_total");
    }

    [Fact]
    [Trait("Counter", "swim_workflows_collected_total")]
    [Trait("Speed", "Long")]
    public async Task Expired_workflows_are_counted()
    {
        var second = TimeSpan.FromSeconds(1);
        await using var node = await MeteredNode.StartAsync(
            new NodeOptions { Forgetting = new() { Retention = 2.1 * second, Grace = second, HintTtl = second / 2 } });

        for (var job = 0; job < 2; job++) await node.Client.StartAsync(Job);

        await node.ExpectAsync(2, "swim_workflows_collected_total");
    }

    [Fact]
    [Trait("Counter", "swim_member_changes_total"), Trait("Counter", "swim_ring_changes_total")]
    [Trait("Counter", "swim_buckets_handed_over_total"), Trait("Counter", "swim_repair_received_cells_total")]
    [Trait("Counter", "swim_udp_packets_sent_total"), Trait("Counter", "swim_udp_sent_bytes_total")]
    [Trait("Counter", "swim_membership_packets_sent_total"), Trait("Counter", "swim_membership_packets_received_total")]
    [Trait("Counter", "swim_membership_sent_bytes_total"), Trait("Counter", "swim_membership_received_bytes_total")]
    [Trait("Counter", "swim_peer_frames_sent_total"), Trait("Counter", "swim_peer_frames_received_total")]
    [Trait("Counter", "swim_peer_sent_bytes_total"), Trait("Counter", "swim_peer_received_bytes_total")]
    [Trait("Speed", "Long")]
    public async Task New_members_receive_what_the_first_one_sends()
    {
        var options = new NodeOptions { Replicas = 2 };
        await using var first = await MeteredNode.StartAsync(options);
        var jobs = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => first.RunAsync(Job)));
        await first.ExpectAsync(1, "swim_ring_changes_total");

        await using var second = await MeteredNode.StartAsync(options, first);
        await first.ExpectAsync(1, "swim_member_changes_total", "joined");
        await first.ExpectAsync(2, "swim_ring_changes_total");
        await second.ExpectAsync(jobs.Length, "swim_workflows");
        await second.ExpectAtLeastAsync(2 * jobs.Length, "swim_repair_received_cells_total");
        await ExpectDeliveredAsync([second], "swim_udp_packets_sent_total", "swim_udp_packets_received_total");
        await ExpectDeliveredAsync([second], "swim_udp_sent_bytes_total", "swim_udp_received_bytes_total");
        await ExpectDeliveredAsync([second], "swim_membership_packets_sent_total", "swim_membership_packets_received_total", "Gossip");
        await ExpectDeliveredAsync([second], "swim_membership_sent_bytes_total", "swim_membership_received_bytes_total", "Gossip");

        // The first node now gives up about a third of its workflows, and forwards the requests for them.
        await using var third = await MeteredNode.StartAsync(options, first);
        await first.ExpectAsync(3, "swim_ring_changes_total");
        var buckets = jobs.Select(static job => Buckets.BucketOf(Convert.ToUInt64(job.WorkflowId[..16], 16))).Distinct();
        var moved = await first.Host.Parts.State.InspectRingAsync((ring, _) => buckets.Where(bucket => !ring.Holds(bucket)).ToList());
        Assert.NotEmpty(moved!);
        await first.ExpectAsync(moved!.Count, "swim_buckets_handed_over_total");
        foreach (var job in jobs) await first.Client.CancelAsync(job.WorkflowId);
        await ExpectDeliveredAsync([second, third], "swim_peer_frames_sent_total", "swim_peer_frames_received_total", "\"Forward\"");
        await ExpectDeliveredAsync([second, third], "swim_peer_sent_bytes_total", "swim_peer_received_bytes_total", "\"Forward\"");

        await third.Host.AbortAsync();
        await first.ExpectAtLeastAsync(1, "swim_events_total", "peer_streams_broken");

        // The totals of all nodes are compared, because the others may send to each other too.
        async Task ExpectDeliveredAsync(MeteredNode[] others, string sent, string received, params string[] labels)
        {
            await first.ExpectAtLeastAsync(1, sent, labels);
            await MeteredNode.ExpectAsync($"{sent} - {received}", async () => (await Task.WhenAll(others.Append(first).Select(
                async node => await node.ReadAsync(sent, labels) - await node.ReadAsync(received, labels)))).Sum(), 0, 0);
        }
    }

    [Fact]
    [Trait("Counter", "process_cpu_seconds_total"), Trait("Counter", "dotnet_gc_allocated_bytes_total")]
    [Trait("Counter", "dotnet_gc_pause_seconds_total"), Trait("Counter", "dotnet_gc_collections_total")]
    public async Task The_work_of_the_process_is_counted()
    {
        await using var node = await MeteredNode.StartAsync();
        var (allocated, collections) = (await ReadAllocatedAsync(), await node.ReadAsync("dotnet_gc_collections_total", "\"0\""));
        var (cpu, paused) = (Environment.CpuUsage.TotalTime, GC.GetTotalPauseDuration());

        GC.KeepAlive(new byte[20_000_000]);
        GC.Collect(0);

        // The runtime only estimates the allocated bytes.
        Assert.InRange(await ReadAllocatedAsync(), allocated + 10_000_000, GC.GetTotalAllocatedBytes());
        Assert.InRange(await node.ReadAsync("dotnet_gc_collections_total", "\"0\""), collections + 1, GC.CollectionCount(0));
        Assert.InRange(await node.ReadAsync("dotnet_gc_pause_seconds_total"), paused.TotalSeconds, GC.GetTotalPauseDuration().TotalSeconds);
        Assert.InRange(await node.ReadAsync("process_cpu_seconds_total"), cpu.TotalSeconds, Environment.CpuUsage.TotalTime.TotalSeconds);

        Task<double> ReadAllocatedAsync() => node.ReadAsync("dotnet_gc_allocated_bytes_total");
    }

    // The value is random, so that it can't be compressed or shared.
    private static string LargeJob(int characters) =>
        $"tasks: [{{ id: a, tool: 'builtin:echo', arguments: {{ value: x{Random.Shared.GetHexString(characters)} }} }}]";

    // Flips a bit of the first marker in each file that has one, and returns the number of those files.
    private static int DamageMarkers(string directory, string pattern)
    {
        var damaged = 0;
        foreach (var path in Directory.GetFiles(directory, pattern))
        {
            var bytes = File.ReadAllBytes(path);
            if (bytes.AsSpan().IndexOf("marker"u8) is not (>= 0 and var offset)) continue;
            bytes[offset] ^= 1;
            File.WriteAllBytes(path, bytes);
            damaged++;
        }

        return damaged;
    }
}
