using System.Linq.Expressions;
using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Outbox;

/// <summary>A value that the database has yet to generate is rejected anywhere in an argument.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class GeneratedValueTests : IDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddLogging().AddDbContext<BillingDb>()
        .AddOutbox<BillingDb>().BuildServiceProvider();

    private readonly BillingDb _db;

    public GeneratedValueTests()
    {
        _db = _services.GetRequiredService<BillingDb>();
        _db.Database.OpenConnection();
        _db.Database.EnsureCreated();
    }

    public void Dispose() => _services.Dispose();

    [Fact]
    public void It_is_found_in_any_place_of_an_argument()
    {
        var line = new Line();
        var bill = _db.Add(new Bill { Lines = { line } }).Entity;
        var nested = new { Items = new Dictionary<string, object[]> { ["a"] = [bill] } };
        List<Bill> bills = [bill];
        (string Member, Expression<Action<Mailer>> Call)[] calls =
        [
            ("Bill.Id", m => m.Any(1, nested)),
            ("Bill.Id", m => m.Any(1, bills)),
            ("Bill.Id", m => m.Any(1, bills.ConvertAll(one => one.Id))),
            ("Bill.Id", m => m.Any(1, new Summary(bill))),
            ("Bill.Id", m => m.Any(1, bill.Summarize())),
            ("Bill.Id", m => m.Any(1, bill.Reference)),
            ("Bill.Created", m => m.Any(1, bill.Created)),
            ("Bill.Gross", m => m.Any(1, bill.Gross)),
            ("Line.BillId", m => m.Any(1, line.BillId)),
            ("Line.BillId", m => m.Any(1, line)),
        ];

        Assert.All(calls, one => AssertRefused(one.Member, () => _db.Enqueue(one.Call)));
        AssertRefused("Bill.Id", () => _db.Enqueue(Flow.Identity<List<Bill>>(), bills));
        Assert.Equal(2, _db.SaveChanges());
        Assert.All(calls, one => _db.Enqueue(one.Call));
        Assert.Equal(calls.Length, _db.SaveChanges());
    }

    [Fact]
    public void A_copy_is_known_by_its_name()
    {
        var copy = new { BillId = _db.Add(new Bill()).Entity.Id };

        AssertRefused("Bill.Id", () => _db.Enqueue<Mailer>(m => m.Any(1, copy)));
        _db.Enqueue<Mailer>(m => m.Any(1, new { ParentId = 0, Text = "\"billId\":0," }));
    }

    [Fact]
    public void A_copy_is_told_from_an_ordinary_zero()
    {
        var zero = _db.Add(new Bill()).Entity.Id;

        AssertRefused("Bill.Id", () => _db.Enqueue<Mailer>(m => m.Any(0, new { Id = zero })));
        AssertRefused("Bill.Id", () => _db.Enqueue<Mailer>(m => m.Any(1, new { NewBillId = zero })));
        AssertRefused("Bill.Id", () => _db.Enqueue<Mailer>(m => m.Send(1), new() { Key = $"reminder:{zero}" }));
        AssertRefused("Bill.Id", () => _db.Cancel($"tenant7:bill:{zero}"));
        AssertRefused("Bill.Id", () => _db.Enqueue(Flow.Identity<int>(), zero));
        _db.Enqueue<Mailer>(m => m.Any(zero, new { Paid = zero, ParentId = zero }), new() { Key = $"export:42:{zero}" });

        Assert.Equal(2, _db.SaveChanges());
    }

    [Fact]
    public void A_value_that_is_read_after_a_branch_or_is_out_of_date_is_rejected()
    {
        var bill = _db.Add(new Bill()).Entity;
        AssertRefused("Bill.Id", () => _db.Enqueue<Mailer>(m => m.Any(1, bill.Label)));
        _db.SaveChanges();

        bill.Net = 5;

        AssertRefused("Bill.Gross", () => _db.Enqueue<Mailer>(m => m.Any(1, bill.Gross)));
        _db.Enqueue<Mailer>(m => m.Any(bill.Id, bill.Net));
    }

    [Fact]
    public void Values_that_are_known_pass()
    {
        var line = new Line();
        var bill = _db.Add(new Bill { Net = 5, Created = DateTime.UnixEpoch, Lines = { line } }).Entity;

        _db.Enqueue<Mailer>(m => m.Any(bill.Net, new { bill.Created, bill.IsPaid, bill.IsNew, bill.Label, line.Id, bill.Lines.Count }));

        Assert.Equal(3, _db.SaveChanges());
    }

    [Fact]
    public void An_entity_that_is_not_added_is_plain_data_until_it_is()
    {
        var draft = new { Bill = new Bill() };

        _db.Enqueue<Mailer>(m => m.Any(1, draft));
        Assert.Equal(1, _db.SaveChanges());
        _db.Enqueue<Mailer>(m => m.Any(2, draft));
        _db.Add(draft.Bill);

        AssertRefused("Bill.Id", () => _db.SaveChanges());
        Assert.Equal((0, 1), (_db.Set<Bill>().Count(), _db.Set<SwimOutboxRow>().Count()));
    }

    [Fact]
    public void An_entity_that_was_only_put_into_a_collection_counts_as_added()
    {
        var bill = _db.Add(new Bill()).Entity;
        _db.SaveChanges();

        bill.Lines.Add(new Line());

        AssertRefused("Line.", () => _db.Enqueue<Mailer>(m => m.Any(1, new { bill.Lines })));
    }

    [Fact]
    public void A_child_that_was_moved_to_a_new_parent_has_no_foreign_key_yet()
    {
        var line = new Line();
        _db.Add(new Bill { Lines = { line } });
        _db.SaveChanges();

        _db.Add(new Bill()).Entity.Lines.Add(line);

        AssertRefused("Line.BillId", () => _db.Enqueue<Mailer>(m => m.Any(1, line.BillId)));
    }

    private static void AssertRefused(string member, Action act) =>
        Assert.StartsWith(member, Assert.Throws<InvalidOperationException>(act).Message);

    private sealed class Summary(Bill bill)
    {
        public int Number { get; } = bill.Id;
    }

    private sealed class Bill
    {
        public int Id { get; set; }

        public int Net { get; set; }

        public int Gross { get; set; }

        public bool IsPaid { get; set; }

        public DateTime Created { get; set; }

        public List<Line> Lines { get; } = [];

        [JsonIgnore]
        public bool IsNew => Id == 0;

        public string Reference => $"B-{Id}";

        public string Label => Net > 0 ? "priced" : Reference;

        public Summary Summarize() => new(this);
    }

    private sealed class Line
    {
        public Guid Id { get; set; }

        public int BillId { get; set; }
    }

    private sealed class BillingDb : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseSqlite("Data Source=:memory:");

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var bills = modelBuilder.AddSwimOutbox().Entity<Bill>();
            bills.Property(static bill => bill.Created).HasDefaultValueSql("CURRENT_TIMESTAMP");
            bills.Property(static bill => bill.Gross).HasComputedColumnSql("Net * 2");
            bills.Property(static bill => bill.IsPaid).HasDefaultValue(false);
        }
    }
}
