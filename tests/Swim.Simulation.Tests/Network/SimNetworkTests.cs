using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Network;
using Swim.Simulation.Time;
using Xunit;

namespace Swim.Simulation.Tests.Network;

public sealed class SimNetworkTests
{
    private static readonly LinkConditions Wild =
        new(200, 200, 100, TimeSpan.FromMilliseconds(0.2), TimeSpan.FromMilliseconds(30), TimeSpan.FromMilliseconds(500));

    private readonly Timeline _timeline = new();
    private readonly Mailbox[] _boxes = [new(), new(), new()];
    private readonly SimNetwork _network;

    public SimNetworkTests() => _network = new SimNetwork(_timeline, new Prng(7), _boxes);

    [Fact]
    public void Datagrams_are_lost_doubled_and_overtaken()
    {
        _network.Conditions = Wild;
        for (var i = 0; i < 200; i++) _network.SendDatagram(0, 1, Bytes(i));
        Run(2);
        var got = _boxes[1].Datagrams;
        Assert.True(got.Distinct().Count() < 200, "none was lost");
        Assert.True(got.Count > got.Distinct().Count(), "none was doubled");
        Assert.NotEqual(got.Order(), got);
    }

    [Theory]
    [InlineData(StreamManner.Breaks)]
    [InlineData(StreamManner.Holds)]
    internal void A_stream_keeps_every_frame_in_order_whatever_the_weather(StreamManner manner)
    {
        (_network.Conditions, _network.Manner) = (Wild, manner);
        for (var i = 0; i < 200; i++) _network.SendFrame(0, 1, PeerLane.State, Bytes(i));
        Run(20);
        Assert.Equal(Enumerable.Range(0, 200), _boxes[1].Frames);
    }

    [Fact]
    public void A_harsh_stream_fares_as_datagrams_do()
    {
        (_network.Conditions, _network.Manner) = (Wild, StreamManner.Harsh);
        for (var i = 0; i < 200; i++) _network.SendFrame(0, 1, PeerLane.State, Bytes(i));
        Run(2);
        Assert.True(_boxes[1].Frames.Distinct().Count() < 200, "none was lost");
    }

    [Fact]
    public void A_cut_works_in_one_direction_and_until_it_is_mended()
    {
        _network.Cuts.Cut([0], [1]);
        _network.SendDatagram(0, 1, Bytes(1));
        _network.SendDatagram(1, 0, Bytes(2));
        Run(1);
        _network.Cuts.Heal([0], [1]);
        _network.SendDatagram(0, 1, Bytes(3));
        Run(1);
        Assert.Equal([3], _boxes[1].Datagrams);
        Assert.Equal([2], _boxes[0].Datagrams);
    }

    [Theory]
    [InlineData(StreamManner.Breaks, new[] { 3 })]
    [InlineData(StreamManner.Holds, new[] { 1, 2, 3 })]
    internal void A_short_cut_loses_or_delays_what_a_stream_carries(StreamManner manner, int[] expected)
    {
        _network.Manner = manner;
        _network.Cuts.Cut([0], [1]);
        _network.SendFrame(0, 1, PeerLane.State, Bytes(1));
        _network.SendFrame(0, 1, PeerLane.State, Bytes(2));
        Run(1);
        _network.Cuts.Heal([0], [1]);
        _network.SendFrame(0, 1, PeerLane.State, Bytes(3));
        Run(1);
        Assert.Equal(expected, _boxes[1].Frames);
    }

    [Fact]
    public void The_end_of_a_process_takes_along_what_its_streams_carry()
    {
        _network.SendFrame(0, 1, PeerLane.State, Bytes(1));
        _network.SendFrame(0, 2, PeerLane.State, Bytes(2));
        _network.BreakStreams(1);
        Run(1);
        Assert.Empty(_boxes[1].Frames);
        Assert.Equal([2], _boxes[2].Frames);
    }

    [Theory]
    [InlineData(true, new[] { 1 })]
    [InlineData(false, new int[0])]
    public void The_machine_of_a_process_that_ended_says_so_while_it_has_power(bool hasPower, int[] expected)
    {
        _network.SendFrame(0, 1, PeerLane.State, Bytes(1));
        Run(1);
        (_boxes[1].Life, _boxes[1].HasPower) = (null, hasPower);
        _network.BreakStreams(1);
        var refused = new List<int>();
        _network.Call(0, 1, Bytes(1), static _ => { }, static () => { }, EventKind.StreamPing, () => refused.Add(1));
        Run(20);
        Assert.Equal(expected, _boxes[0].Lost);
        Assert.Empty(_boxes[2].Lost);
        Assert.Equal(expected, refused);
    }

    [Fact]
    public void A_call_ends_once_with_a_reply_or_a_failure()
    {
        var ends = new List<string>();
        void Call(int to) => _network.Call(0, to, Bytes(to), reply => ends.Add($"n{to} said {reply.Span[0]}"), () => ends.Add($"n{to} failed"));
        Call(1);
        _boxes[2].Life = null;
        Call(2);
        Run(1);
        _network.Cuts.Cut([0], [1]);
        Call(1);
        Run(20);
        Assert.Equal(["n1 said 1", "n2 failed", "n1 failed"], ends);
    }

    [Theory]
    [InlineData(nameof(ConnectionBlock.Dropped), "failed")]
    [InlineData(nameof(ConnectionBlock.Rejected), "failed")]
    [InlineData(nameof(ConnectionBlock.Refused), "refused")]
    public void A_block_stops_only_the_connections_that_one_side_opens(string block, string outcome)
    {
        _network.Defects.Add(0, 1, new LinkDefect { Block = Enum.Parse<ConnectionBlock>(block) });
        _network.SendDatagram(0, 1, Bytes(1));
        _network.SendFrame(0, 1, PeerLane.State, Bytes(2));
        _network.SendFrame(1, 0, PeerLane.State, Bytes(3));

        Assert.Equal((outcome, "answered"), (Ping(0, 1), Ping(1, 0)));
        Assert.Equal([1], _boxes[1].Datagrams);
        Assert.Empty(_boxes[1].Frames);
        Assert.Equal([3], _boxes[0].Frames);
    }

    [Fact]
    public void A_frame_above_the_size_limit_breaks_the_stream_and_the_sender_notices()
    {
        _network.Defects.Add(0, 1, new LinkDefect { BytesMax = 1_400 });
        _network.SendFrame(0, 1, PeerLane.State, Bytes(1));
        Run(1);
        _network.SendFrame(0, 1, PeerLane.Tasks, Bytes(2));
        _network.SendFrame(0, 1, PeerLane.State, new byte[1_401]);
        _network.SendFrame(0, 1, PeerLane.State, Bytes(3));
        Run(10);

        Assert.Equal([1, 3], _boxes[1].Frames);
        Assert.Equal([1], _boxes[0].Lost);
        Assert.Equal(("answered", "failed"), (Ping(0, 1), Ping(0, 1, padding: 1_400)));
    }

    [Fact]
    public void A_slow_link_queues_frames_until_it_is_repaired()
    {
        var defect = new LinkDefect { Delay = TimeSpan.FromSeconds(1.5), BytesPerSecond = 1_000 };
        _network.Defects.Add(0, 1, defect);
        for (var i = 0; i < 3; i++) _network.SendFrame(0, 1, PeerLane.State, new byte[1_000]);
        _network.SendFrame(0, 2, PeerLane.State, new byte[100_000]);
        Run(4);
        Assert.Equal((2, 1), (_boxes[1].Frames.Count, _boxes[2].Frames.Count));

        _network.Defects.Remove(0, 1, defect);
        _network.SendFrame(0, 1, PeerLane.State, new byte[100_000]);
        Run(1);
        Assert.Equal(4, _boxes[1].Frames.Count);
    }

    private string Ping(int from, int to, int padding = 0)
    {
        var outcome = "";
        _network.Call(
            from, to, Bytes(0), _ => outcome += "answered", () => outcome += "failed", EventKind.StreamPing, () => outcome += "refused",
            padding);
        Run(10);
        return outcome;
    }

    private void Run(int seconds) => _timeline.RunUntil(_timeline.Ticks + TimeSpan.FromSeconds(seconds).Ticks);

    private static byte[] Bytes(int number) => [(byte)number];

    private sealed class Mailbox : IReceiver
    {
        public List<int> Datagrams { get; } = [];

        public List<int> Frames { get; } = [];

        public List<int> Lost { get; } = [];

        public ProcessLife? Life { get; set; } = new();

        public bool HasPower { get; set; } = true;

        public void OnConnectionLost(int to) => Lost.Add(to);

        public void OnDatagram(ReadOnlyMemory<byte> packet) => Datagrams.Add(packet.Span[0]);

        public void OnFrame(int from, ReadOnlyMemory<byte> frame) => Frames.Add(frame.Span[0]);

        public void OnPushPull(ReadOnlyMemory<byte> body, Action<ReadOnlyMemory<byte>?> answer) => answer(body);

        public void OnStreamPing(ReadOnlyMemory<byte> body, Action<ReadOnlyMemory<byte>?> answer) => answer(body);
    }
}
