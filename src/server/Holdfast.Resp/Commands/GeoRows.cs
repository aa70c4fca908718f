using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on places, which are members of sorted sets.</summary>
internal static class GeoRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new(Function.GeoAdd)
        {
            Arguments = "key [condition(NX|XX)] [CH] longitude_latitude_member{longitude:double latitude:double member}...",
            Keys = KeyPositions.One("RW update"),
            Group = "geo",
            Since = "3.2.0",
            Summary = "Add one or more members with their coordinates to a geospatial index",
            Complexity = "O(log(N)) for each item added, where N is the number of elements in the sorted set.",
        },
        new(Function.GeoDist)
        {
            Arguments = "key member1 member2 [unit(M|KM|FT|MI)]",
            Keys = KeyPositions.One("RO access"),
            Group = "geo",
            Since = "3.2.0",
            Summary = "Returns the distance between two members of a geospatial index",
            Complexity = "O(log(N))",
        },
        new(Function.GeoHash)
        {
            Arguments = "key member...",
            Keys = KeyPositions.One("RO access"),
            Group = "geo",
            Since = "3.2.0",
            Summary = "Returns members of a geospatial index as standard geohash strings",
            Complexity = "O(log(N)) for each member requested, where N is the number of elements in the sorted set.",
        },
        new(Function.GeoPos)
        {
            Arguments = "key member...",
            Keys = KeyPositions.One("RO access"),
            Group = "geo",
            Since = "3.2.0",
            Summary = "Returns longitude and latitude of members of a geospatial index",
            Complexity = "O(N) where N is the number of members requested.",
        },
        new(Function.GeoSearch)
        {
            Arguments = "key "
                + "[from(FROMMEMBER member|FROMLONLAT longitude_latitude{longitude:double latitude:double})] "
                + "by(circle{BYRADIUS radius:double unit(M|KM|FT|MI)}|box{BYBOX width:double height:double unit(M|KM|FT|MI)}|"
                + "polygon{BYPOLYGON num-vertices:integer vertex{longitude:double latitude:double}...}) "
                + "[order(ASC|DESC)] [count{COUNT count:integer [ANY]}] [WITHCOORD] [WITHDIST] [WITHHASH]",
            Keys = KeyPositions.One("RO access"),
            Group = "geo",
            Since = "6.2.0",
            Summary = "Get the members of a geospatial index that are inside a box or a circle",
            Complexity = "O(N+log(M)) where N is the number of elements in the grid-aligned bounding box area around the shape provided as the filter and M is the number of items inside the shape",
        },
        new(Function.GeoSearchStore)
        {
            Arguments = "destination:key source:key "
                + "[from(FROMMEMBER member|FROMLONLAT longitude_latitude{longitude:double latitude:double})] "
                + "by(circle{BYRADIUS radius:double unit(M|KM|FT|MI)}|box{BYBOX width:double height:double unit(M|KM|FT|MI)}|"
                + "polygon{BYPOLYGON num-vertices:integer vertex{longitude:double latitude:double}...}) "
                + "[order(ASC|DESC)] [count{COUNT count:integer [ANY]}] [STOREDIST]",
            Keys = KeyPositions.Two("OW update", "RO access"),
            Group = "geo",
            Since = "6.2.0",
            Summary = "Find the members of a geospatial index that are inside a box or a circle, and store them in another key",
            Complexity = "O(N+log(M)) where N is the number of elements in the grid-aligned bounding box area around the shape provided as the filter and M is the number of items inside the shape",
        },
        new("georadius", -6, CommandTraits.Write | CommandTraits.DenyOom, GeoCommands.Radius(Function.GeoRadius, Function.GeoRadiusStore))
        {
            Arguments = "key longitude:double latitude:double radius:double unit(M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [count{COUNT count:integer [ANY]}] [order(ASC|DESC)] [STORE key] [STOREDIST key]",
            Keys = KeyPositions.One("RO access") with { OtherAccess = "OW update", Options = OptionKeys.StoringPlaces(from: 6) },
            Group = "geo",
            Since = "3.2.0",
            Summary = "Get the members of a geospatial index that are within a given distance of a point",
            Complexity = "O(N+log(M)) where N is the number of elements inside the bounding box of the circular area delimited by center and radius and M is the number of items inside the index.",
        },
        new(Function.GeoRadius, alias: "georadius_ro")
        {
            Arguments = "key longitude:double latitude:double radius:double unit(M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [count{COUNT count:integer [ANY]}] [order(ASC|DESC)]",
            Keys = KeyPositions.One("RO access"),
            Group = "geo",
            Since = "3.2.10",
            Summary = "A read-only variant for GEORADIUS",
            Complexity = "O(N+log(M)) where N is the number of elements inside the bounding box of the circular area delimited by center and radius and M is the number of items inside the index.",
        },
        new("georadiusbymember", -5, CommandTraits.Write | CommandTraits.DenyOom, GeoCommands.Radius(Function.GeoRadiusByMember, Function.GeoRadiusByMemberStore))
        {
            Arguments = "key member radius:double unit(M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [count{COUNT count:integer [ANY]}] [order(ASC|DESC)] [STORE key] [STOREDIST key]",
            Keys = KeyPositions.One("RO access") with { OtherAccess = "OW update", Options = OptionKeys.StoringPlaces(from: 5) },
            Group = "geo",
            Since = "3.2.0",
            Summary = "Get the members of a geospatial index that are within a given distance of a member",
            Complexity = "O(N+log(M)) where N is the number of elements inside the bounding box of the circular area delimited by center and radius and M is the number of items inside the index.",
        },
        new(Function.GeoRadiusByMember, alias: "georadiusbymember_ro")
        {
            Arguments = "key member radius:double unit(M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [count{COUNT count:integer [ANY]}] [order(ASC|DESC)]",
            Keys = KeyPositions.One("RO access"),
            Group = "geo",
            Since = "3.2.10",
            Summary = "A read-only variant for GEORADIUSBYMEMBER",
            Complexity = "O(N+log(M)) where N is the number of elements inside the bounding box of the circular area delimited by center and radius and M is the number of items inside the index.",
        },
    ];
}
