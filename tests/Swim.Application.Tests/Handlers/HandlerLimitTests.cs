using System.Text.Json.Serialization;

namespace Swim.Application.Tests.Handlers;

public sealed class HandlerLimitTests
{
    public interface IScanner
    {
        [SwimTask("shelf:sweep", Concurrency = 1, ConcurrencyBy = nameof(library))]
        Task Sweep(int library);
    }

    public interface ISorter
    {
        [SwimTask("shelf:sort")]
        Task Sort(int library);
    }

    public interface IOldName
    {
        [SwimTask("shelf:check")]
        Task Scan(int libraryId);
    }

    [Fact]
    public async Task Jobs_batches_ticks_triggers_and_steps_share_the_limit_of_a_value()
    {
        await using var cluster = Start(static swim =>
            swim.AddSchedule<Shelves>("tick", "20 0 0 1 1 *", s => s.Scan(7), new() { Overlap = ScheduleOverlap.Allow }));
        var client = cluster.Client;
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(10));
        var batch = client.NewBatch();
        batch.Enqueue<Shelves>(s => s.Scan(7));

        await batch.SubmitAsync();
        await client.EnqueueAsync<Shelves>(s => s.Scan(7));
        await client.EnqueueAsync<Shelves>(s => s.Scan(7), new() { Delay = TimeSpan.FromSeconds(1), ConcurrencyKey = "own" });
        await client.EnqueueAsync<IOldName>(s => s.Scan(7));
        await client.TriggerScheduleAsync(new() { Name = "tick" });
        await client.StartAsync(Flow.Step((Shelves s, int id) => s.Scan(id)).WithConcurrency(5), 7);
        await client.StartAsync(Flow.Step((Shelves s, int _) => s.Scan(7)), 0);
        await client.StartAsync(Flow.Identity<int[]>().ForEach(Flow.Step((Shelves s, int id) => s.Scan(id))), [7]);

        Assert.Equal((9, 1), await Overlaps.OfAsync(cluster));
    }

    [Fact]
    public async Task Other_values_and_other_suffixes_have_their_own_limits()
    {
        await using var cluster = Start(static swim => swim.AddTasks<Scanner>("a").AddTasks<OtherScanner>("b"));

        foreach (var id in new[] { 1, 1, 2 }) await cluster.Client.EnqueueAsync<Scanner>(s => s.Sweep(id));
        await cluster.Client.EnqueueAsync<OtherScanner>(s => s.Sweep(1));
        Assert.Equal((4, 3), await Overlaps.OfAsync(cluster));

        for (var job = 0; job < 3; job++) await cluster.Client.EnqueueAsync<Shelves>(s => s.Count());
        Assert.Equal((3, 2), await Overlaps.OfAsync(cluster));
    }

    [Fact]
    public async Task The_limit_of_the_class_behind_an_interface_holds()
    {
        await using var cluster = Start(static swim => swim.AddTasks<ISorter>().Services.AddScoped<ISorter, Sorter>());

        foreach (var id in new[] { 1, 1, 2 }) await cluster.Client.EnqueueAsync<ISorter>(s => s.Sort(id));

        Assert.Equal((3, 2), await Overlaps.OfAsync(cluster));
    }

    [Fact]
    public async Task A_jobs_own_key_holds_beside_the_limit()
    {
        await using var cluster = Start();

        foreach (var id in new[] { 1, 2 }) await cluster.Client.EnqueueAsync<Shelves>(s => s.Scan(id), new() { ConcurrencyKey = "$INPUT" });

        Assert.Equal((2, 1), await Overlaps.OfAsync(cluster));
    }

    [Fact]
    public async Task Any_value_is_a_key()
    {
        await using var cluster = Start();
        var step = Flow.Step((Shelves s, Box box) => s.Any(0, box.Value));
        var longText = new string('x', 100_000);
        object?[] values =
            [null, "", "$INPUT.x ${{ 1 }}\n", longText + "a", longText + "b", 1.50m, true, new[] { 1 }, new { b = 1, a = 2 }];

        foreach (var value in values)
        {
            await cluster.Client.EnqueueAsync<Shelves>(s => s.Any(0, value));
            await cluster.Client.StartAsync(step, new Box(value));
            if (value is not string { Length: > 256 }) await cluster.Client.StartAsync(Flow.Step((Shelves s, int _) => s.Any(0, value)), 0);
        }

        Assert.Equal(((3 * values.Length) - 2, values.Length), await Overlaps.OfAsync(cluster));
        var tooLong = Flow.Step((Shelves s, int _) => s.Any(0, longText));
        Assert.Contains("in the input of the flow", Assert.Throws<ArgumentException>(() => tooLong.ToDocument()).Message);
    }

    [Fact]
    public async Task A_property_of_a_record_may_be_absent_and_the_record_may_be_null()
    {
        await using var cluster = Start();
        var step = Flow.Step((Shelves s, Book? book) => s.Lend(book));

        foreach (var book in new Book?[] { null, new(null, 1), new("north", 2), new("north", 3) })
        {
            await cluster.Client.EnqueueAsync<Shelves>(s => s.Lend(book));
            await cluster.Client.StartAsync(step, book, new FlowOptions { PassNullRecords = true });
        }

        await cluster.Client.StartAsync(Flow.Step((Shelves s, string library) => s.Lend(new Book(library, 4))), "north");

        Assert.Equal((9, 2), await Overlaps.OfAsync(cluster));
    }

    [Fact]
    public async Task A_whole_record_is_one_key_however_it_is_passed()
    {
        await using var cluster = Start();
        var book = new Book("north", 1);

        await cluster.Client.EnqueueAsync<Shelves>(s => s.Mend(book));
        await cluster.Client.EnqueueAsync<Shelves>(s => s.Mend(book), new() { Delay = TimeSpan.FromSeconds(1) });
        await cluster.Client.StartAsync(Flow.Step((Shelves s, Book given) => s.Mend(given)), book);
        await cluster.Client.StartAsync(Flow.Step((Shelves s, int number) => s.Mend(new Book("north", number))), 1);

        Assert.Equal((4, 1), await Overlaps.OfAsync(cluster));
    }

    [Fact]
    public async Task An_undo_keeps_to_the_limit()
    {
        await using var cluster = Start();
        var saga = Flow.Step((Shelves _, int id) => Shelves.Pass(id)).Undo(Flow.Step((Shelves s, int id) => s.Scan(id)))
            .Then(Flow.Step((Shelves _, int id) => Shelves.Pass(0)));

        foreach (var id in new[] { 1, 1, 2 }) await cluster.Client.StartAsync(saga, id);

        Assert.Equal((3, 2), await Overlaps.OfAsync(cluster));
    }

    [Fact]
    public void A_wrong_limit_stops_the_start()
    {
        var faults = Assert.Throws<InvalidOperationException>(() => new SwimTestCluster(static swim => swim.AddTasks<Wrong>())).Message;

        Assert.Contains("ConcurrencyBy 'shelf' is no parameter", faults);
        Assert.Contains("Name one of these: book, Library, Number.", faults);
        Assert.Contains("add Concurrency = 1", faults);
        Assert.Contains("Concurrency (-1) must be 1 to 100000", faults);
    }

    private static SwimTestCluster Start(Action<SwimBuilder>? more = null) => new(swim =>
    {
        swim.AddTasks<Shelves>().Services.AddSingleton<Overlaps>();
        more?.Invoke(swim);
    });

    private sealed record Box(object? Value);

    private sealed record Book(
        [property: JsonPropertyName("library-id"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Library,
        int Number);

    private sealed class Shelves(Overlaps overlaps) : IOldName
    {
        [SwimTask("shelf:pass")]
        public static int Pass(int id) => id > 0 ? id : throw new IOException("There is no such library.");

        [SwimTask("shelf:scan", Aliases = ["shelf:check"], Concurrency = 1, ConcurrencyBy = nameof(libraryId))]
        public Task Scan(int libraryId) => overlaps.HoldAsync();

        [SwimTask("shelf:count", Concurrency = 2)]
        public Task Count() => overlaps.HoldAsync();

        [SwimTask("shelf:any", Concurrency = 1, ConcurrencyBy = nameof(value))]
        public Task Any(int number, object? value) => overlaps.HoldAsync();

        [SwimTask("shelf:lend", Concurrency = 1, ConcurrencyBy = nameof(Book.Library))]
        public Task Lend(Book? book) => overlaps.HoldAsync();

        [SwimTask("shelf:mend", Concurrency = 1, ConcurrencyBy = nameof(book))]
        public Task Mend(Book book) => overlaps.HoldAsync();
    }

    private sealed class Scanner(Overlaps overlaps) : IScanner
    {
        public Task Sweep(int library) => overlaps.HoldAsync();
    }

    private sealed class OtherScanner(Overlaps overlaps) : IScanner
    {
        public Task Sweep(int library) => overlaps.HoldAsync();
    }

    private sealed class Sorter(Overlaps overlaps) : ISorter
    {
        [SwimTask("shelf:sort", Concurrency = 1, ConcurrencyBy = nameof(library))]
        public Task Sort(int library) => overlaps.HoldAsync();
    }

    private sealed class Wrong
    {
        [SwimTask("a:unknown", Concurrency = 1, ConcurrencyBy = "shelf")]
        public static int Unknown(Book book) => book.Number;

        [SwimTask("a:unlimited", ConcurrencyBy = nameof(id)), SwimTask("a:negative", Concurrency = -1)]
        public static int Unlimited(int id) => id;
    }
}
