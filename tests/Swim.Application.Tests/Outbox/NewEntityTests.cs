using Microsoft.EntityFrameworkCore;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Outbox;

/// <summary>A new entity can be an argument only if the database generates none of its members.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class NewEntityTests : IDisposable
{
    private readonly ServiceProvider _services;
    private readonly UsersDb _db;

    public NewEntityTests()
    {
        _services = new ServiceCollection().AddLogging().AddDbContext<UsersDb>().AddOutbox<UsersDb>().BuildServiceProvider();
        _db = _services.GetRequiredService<UsersDb>();
        _db.Database.OpenConnection();
        _db.Database.EnsureCreated();
    }

    public void Dispose() => _services.Dispose();

    [Theory, InlineData(true), InlineData(false)]
    public void A_new_entity_with_its_own_values_is_accepted(bool isAddedFirst)
    {
        var user = new User { Id = Guid.NewGuid(), CreatedAt = DateTime.UnixEpoch };
        var number = 1;

        if (isAddedFirst) _db.Add(user);
        _db.Enqueue<Mailer>(m => m.Any(number, user));
        _db.Enqueue<Mailer>(m => m.Any(number, new { user }));
        _db.Enqueue(Flow.Identity<List<User>>(), [user]);
        _db.Add(user);

        Assert.Equal(4, _db.SaveChanges());
    }

    [Fact]
    public void A_generated_member_is_rejected()
    {
        var role = new Role();
        var user = _db.Add(new User { Roles = { role } }).Entity;

        Assert.Throws<InvalidOperationException>(() => _db.Enqueue<Mailer>(m => m.Any(1, user.CreatedAt)));
        Assert.Throws<InvalidOperationException>(() => _db.Enqueue<Mailer>(m => m.Any(role.RoleId, user)));
        Assert.Throws<InvalidOperationException>(() => _db.Enqueue<Mailer>(m => m.Any(1, user)));
        Assert.Throws<InvalidOperationException>(() => _db.Enqueue<Mailer>(m => m.Any(1, role)));
        Assert.Throws<InvalidOperationException>(() => _db.Enqueue<Mailer>(m => m.Any(1, new Granted(role))));
        Assert.Throws<InvalidOperationException>(() => _db.Enqueue<Mailer>(m => m.Any(1, new Granted(null) { Role = role })));
    }

    private sealed record Granted(Role? Role);

    private sealed class Role
    {
        public int RoleId { get; set; }
    }

    private sealed class User
    {
        public Guid Id { get; set; }

        public DateTime CreatedAt { get; set; }

        public int Year => CreatedAt.Year;

        public List<Role> Roles { get; } = [];
    }

    private sealed class UsersDb : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseSqlite("Data Source=:memory:");

        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.AddSwimOutbox().Entity<User>().Property(static user => user.CreatedAt).HasDefaultValueSql("CURRENT_TIMESTAMP");
    }
}
