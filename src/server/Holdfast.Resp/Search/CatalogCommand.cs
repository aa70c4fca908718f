using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Resp.Search;

internal enum CatalogChange : byte
{
    Create,
    Alter,
    DropIndex,

    /// <summary>The older <c>FT.DROP</c>, which deletes the keys by default.</summary>
    Drop,
    AliasAdd,
    AliasUpdate,
    AliasDel,
}

/// <summary>The commands that change index definitions.</summary>
internal sealed class CatalogCommand(RespSession session, byte[][] arguments, CatalogChange change) : IndexCommand(session, arguments)
{
    private const int DeletedKeysPerStep = 2048;

    private byte[] Name => Arguments[0];

    /// <inheritdoc/>
    protected override IEnumerable<Wait> Run()
    {
        yield return change switch
        {
            CatalogChange.Create => Store(Create()),
            CatalogChange.Alter => Store(Alter()),
            CatalogChange.AliasAdd => Store(AddAlias(Catalog)),
            CatalogChange.AliasUpdate => Store(AddAlias(RemoveAlias() ?? Catalog)),
            CatalogChange.AliasDel => Store(RemoveAlias() ?? throw new SearchException("Alias does not exist")),
            _ => new Wait(Drop()),
        };
        Writer.Ok();
    }

    private IndexCatalog Create() => Catalog.IndexOf(Name) >= 0
        ? throw new SearchException("Index already exists")
        : IndexCatalog.Of([.. Catalog.Entries, Checked(new CatalogEntry(Name, Arguments[1..], aliases: []))]);

    private IndexCatalog Alter()
    {
        CatalogEntry old = Catalog.Entries[Find(Name, "Unknown index name")];
        var options = new ArgumentCursor(Arguments[1..]);
        if (options.TryTake("SKIPINITIALSCAN"))
        {
            throw SearchException.Unsupported("SKIPINITIALSCAN in FT.ALTER");
        }

        return options.TryTake("SCHEMA") && options.TryTake("ADD")
            ? Catalog.Replace(old, Checked(new CatalogEntry(old.Name, [.. old.Arguments, .. options.Rest], old.Aliases)))
            : throw new SearchException("ALTER must be followed by SCHEMA ADD");
    }

    private CatalogEntry Checked(CatalogEntry entry)
    {
        // Parsed definitions stay in memory.
        long maxBytes = Session.Server.Budget.Bytes / 2;
        long otherBytes = Catalog.Entries.Where(other => !other.Name.SequenceEqual(entry.Name)).Sum(static other => other.ParsedBytes);
        if (otherBytes + entry.ParsedBytes > maxBytes)
        {
            throw new SearchException($"ERR {BufferBudget.DescribeTooLarge("the memory of all index definitions", maxBytes)}");
        }

        if (entry.Definition.NewerOption is { } option && Level < FeatureLevels.SearchOptions)
        {
            throw SearchException.NeedsUpgrade(option);
        }

        Rights.Require(entry);
        return entry;
    }

    private IndexCatalog AddAlias(IndexCatalog catalog)
    {
        const string Missing = "Unknown index name (or name is an alias itself)";
        int index = Find(Arguments[1], Missing);
        CatalogEntry target = Catalog.Entries[index].HasAlias(Arguments[1]) ? throw new SearchException(Missing) : catalog.Entries[index];
        return catalog.IndexOf(Name) >= 0
            ? throw new SearchException("Alias already exists")
            : catalog.Replace(target, new CatalogEntry(target.Name, target.Arguments, [.. target.Aliases, Name]));
    }

    private IndexCatalog? RemoveAlias()
    {
        if (Catalog.Entries.FirstOrDefault(entry => entry.HasAlias(Name)) is not { } old)
        {
            return null;
        }

        Rights.Require(old);
        return Catalog.Replace(old, new(old.Name, old.Arguments, Array.FindAll(old.Aliases, alias => !alias.AsSpan().SequenceEqual(Name))));
    }

    // The keys go first, so that a command that fails halfway can be repeated.
    private IEnumerable<Wait> Drop()
    {
        int index = Find(Name, "Unknown Index name");
        var options = new ArgumentCursor(Array.FindAll(Arguments[1..], static option => option.Length > 0));
        bool deletesKeys = change == CatalogChange.Drop ? !options.TryTake("KEEPDOCS") : options.TryTake("DD");
        if (options.HasMore)
        {
            throw ArgumentCursor.Unknown(options.TakeKeyword());
        }

        var someKeys = new IndexRequest(IndexResult.AnyHits, Catalog.Id, index)
        {
            Arguments = [[.. "*"u8], [.. "NOCONTENT"u8]],
            Take = Math.Max(1, DeletedKeysPerStep / Layout.Owners.Count),
        };
        for (bool hasMore = deletesKeys; hasMore;)
        {
            List<HitPage> pages = [];
            yield return SendToAll(someKeys, page => pages.Add(new HitPage(page)));
            foreach (Hit hit in pages.SelectMany(static page => page.ReadHits()))
            {
                Send(new Request { Operation = Operation.Delete, Key = hit.Key });
            }

            hasMore = pages.Exists(page => page.Count == someKeys.Take);
            yield return Wait.ForReplies;
        }

        yield return Store(Catalog.Replace(Catalog.Entries[index], null));
    }
}
