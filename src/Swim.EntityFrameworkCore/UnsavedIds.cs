using System.Linq.Expressions;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using Swim.Client;

namespace Swim.EntityFrameworkCore;

/// <summary>Refuses to read an ID that the database has not generated yet. Otherwise the job would run for order 0.</summary>
internal sealed class UnsavedIds(DbContext db) : ExpressionVisitor
{
    private static readonly MethodInfo CheckMethod = typeof(UnsavedIds).GetMethod(nameof(Check))!;

    /// <summary>The same argument, but each property is checked as it is read.</summary>
    public Expression Guard(Expression argument) => Visit(argument);

    /// <summary>For a value that is passed as a whole.</summary>
    public void CheckKeyOf(object? value)
    {
        foreach (var key in TypeOf(value)?.FindPrimaryKey()?.Properties ?? []) Check(value, key.Name);
    }

    /// <summary>Gives the value back.</summary>
    public object? Check(object? value, string member)
    {
        if (TypeOf(value)?.FindProperty(member) is not { } property || !IsUnsaved(db.Entry(value!), property)) return value;
        throw new InvalidOperationException(
            $"{property.DeclaringType.ClrType.Name}.{member} has no value yet: the database generates it. Begin a transaction, call "
            + "SaveChanges, then Enqueue, then SaveChanges again, and commit. Or use an ID that the application makes, such as a Guid.");
    }

    protected override Expression VisitMember(MemberExpression node)
    {
        if (node is not { Member: PropertyInfo, Expression: { Type.IsValueType: false } owner }) return base.VisitMember(node);
        var passed = Expression.Call(Expression.Constant(this), CheckMethod, Visit(owner), Expression.Constant(node.Member.Name));
        return node.Update(Expression.Convert(passed, owner.Type));
    }

    // A provider has to translate a query, and cannot do that with a check in it. So its values are checked now, and it stays as it is.
    protected override Expression VisitUnary(UnaryExpression node)
    {
        if (node.NodeType != ExpressionType.Quote) return base.VisitUnary(node);
        new CapturedIds(this).Visit(node);
        return node;
    }

    // An entity that is not added yet has no temporary value either.
    private static bool IsUnsaved(EntityEntry entry, IProperty property) => entry.Property(property).IsTemporary
        || (property.IsPrimaryKey() && property.ValueGenerated.HasFlag(ValueGenerated.OnAdd) && !entry.IsKeySet);

    private IEntityType? TypeOf(object? value) =>
        value is not null && db.Model.FindRuntimeEntityType(value.GetType()) is { HasSharedClrType: false } type && !type.IsOwned()
            && type.FindPrimaryKey() is not null ? type : null;

    private sealed class CapturedIds(UnsavedIds ids) : ExpressionVisitor
    {
        protected override Expression VisitMember(MemberExpression node)
        {
            if (node is { Member: PropertyInfo, Expression: MemberExpression { Member: FieldInfo, Expression: ConstantExpression } owner })
                ids.Check(Lambdas.Evaluate(owner), node.Member.Name);
            return base.VisitMember(node);
        }
    }
}
