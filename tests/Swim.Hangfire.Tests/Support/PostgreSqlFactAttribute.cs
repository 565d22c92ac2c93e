using Swim.Application.Tests.Outbox;

namespace Swim.Hangfire.Tests.Support;

/// <summary>A test that is skipped where PostgreSQL isn't installed.</summary>
public sealed class PostgreSqlFactAttribute : FactAttribute
{
    public override string? Skip => PostgreSqlServer.Programs is null ? PostgreSqlServer.Missing : null;
}
